// English.
export default {
  'recording': 'Recording',
  'preparing': 'The recording is being prepared. It appears here when it is ready.',
  'invalid': 'This link is incomplete, has expired, or was revoked. Ask its sender for a new one.',
  'unavailable': 'The recording is not available now. This page keeps trying.',
  'unplayable': 'This browser cannot play the recording. You can download it.',
  'incomplete': 'A part of this recording is missing.',
  'captions': 'Captions',
  'download': 'Download',
  'until': 'Link valid until {date}',
};
