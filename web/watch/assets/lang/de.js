// German.
export default {
  'recording': 'Aufzeichnung',
  'preparing': 'Die Aufzeichnung wird vorbereitet. Sie erscheint hier, sobald sie fertig ist.',
  'invalid': 'Dieser Link ist unvollständig, abgelaufen oder widerrufen. Bitten Sie den Absender um einen neuen.',
  'unavailable': 'Die Aufzeichnung ist gerade nicht verfügbar. Diese Seite versucht es weiter.',
  'unplayable': 'Dieser Browser kann die Aufzeichnung nicht abspielen. Sie können sie herunterladen.',
  'incomplete': 'Ein Teil dieser Aufzeichnung fehlt.',
  'captions': 'Untertitel',
  'download': 'Herunterladen',
  'until': 'Link gültig bis {date}',
};
