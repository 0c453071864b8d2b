// English texts that differ from their keys: singular forms, and words with several meanings, whose keys name the meaning after a bar.
export default {
  'State|region': 'State',
  '{count} seconds.one': '{count} second',
  '{count} calls.one': '{count} call',
  '{count} people..one': '{count} person.',
  'Time|duration': 'Time',
  'Next|meetings': 'Next',
  'To|callee': 'To',
  'From|caller': 'From',
  'Set|state': 'Set',
  'From|date': 'From',
  '{count} fields.one': '{count} field',
  'Import {count} lines.one': 'Import {count} line',
  'Imported {count} lines..one': 'Imported {count} line.',
};
