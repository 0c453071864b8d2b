// English texts that differ from their keys: singular forms, and words with several meanings, whose keys name the meaning after a bar.
export default {
  'State|region': 'State',
  '{count} seconds.one': '{count} second',
};
