/**
 * Chooses the type of a recording. VP8 needs little processor time, and Firefox records nothing if the type names audio that the
 * stream lacks. Safari drops the rotation of a camera in WebM, but keeps it in MP4. All browsers on iOS name Apple as their vendor.
 */
export function chooseType(stream: MediaStream): string | undefined {
  const webm = stream.getAudioTracks().length > 0 ? 'video/webm;codecs=vp8,opus' : 'video/webm;codecs=vp8';
  const types = navigator.vendor.startsWith('Apple') ? ['video/mp4', webm] : [webm, 'video/mp4'];
  return types.find((type) => MediaRecorder.isTypeSupported(type));
}
