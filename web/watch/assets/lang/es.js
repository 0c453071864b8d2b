// Spanish.
export default {
  'recording': 'Grabación',
  'preparing': 'Se está preparando la grabación. Aparecerá aquí cuando esté lista.',
  'invalid': 'Este enlace está incompleto, ha caducado o fue revocado. Pide uno nuevo a quien lo envió.',
  'unavailable': 'La grabación no está disponible ahora. Esta página lo sigue intentando.',
  'unplayable': 'Este navegador no puede reproducir la grabación. Puedes descargarla.',
  'incomplete': 'Falta una parte de esta grabación.',
  'captions': 'Subtítulos',
  'download': 'Descargar',
  'until': 'Enlace válido hasta el {date}',
};
