// The page's text, in the languages of the meeting page.

const en = {
  recording: 'Recording',
  preparing: 'The recording is being prepared. It appears here when it is ready.',
  invalid: 'This link is incomplete, has expired, or was revoked. Ask its sender for a new one.',
  unavailable: 'The recording is not available now. This page keeps trying.',
  unplayable: 'This browser cannot play the recording. You can download it.',
  incomplete: 'A part of this recording is missing.',
  captions: 'Captions',
  download: 'Download',
  until: 'Link valid until',
};

/** @type {Record<string, typeof en>} */
const languages = {
  en,
  de: {
    recording: 'Aufzeichnung',
    preparing: 'Die Aufzeichnung wird vorbereitet. Sie erscheint hier, sobald sie fertig ist.',
    invalid: 'Dieser Link ist unvollständig, abgelaufen oder widerrufen. Bitten Sie den Absender um einen neuen.',
    unavailable: 'Die Aufzeichnung ist gerade nicht verfügbar. Diese Seite versucht es weiter.',
    unplayable: 'Dieser Browser kann die Aufzeichnung nicht abspielen. Sie können sie herunterladen.',
    incomplete: 'Ein Teil dieser Aufzeichnung fehlt.',
    captions: 'Untertitel',
    download: 'Herunterladen',
    until: 'Link gültig bis',
  },
  es: {
    recording: 'Grabación',
    preparing: 'Se está preparando la grabación. Aparecerá aquí cuando esté lista.',
    invalid: 'Este enlace está incompleto, ha caducado o fue revocado. Pida uno nuevo a quien lo envió.',
    unavailable: 'La grabación no está disponible ahora. Esta página lo sigue intentando.',
    unplayable: 'Este navegador no puede reproducir la grabación. Puede descargarla.',
    incomplete: 'Falta una parte de esta grabación.',
    captions: 'Subtítulos',
    download: 'Descargar',
    until: 'Enlace válido hasta el',
  },
};

export const language = navigator.languages.map(tag => tag.split('-')[0]).find(tag => tag in languages) ?? 'en';
export const words = languages[language];
