/** Passes the browser's picture-in-picture window from one video to the next. It would otherwise keep an empty element. */

/** The time in which the next video has to load. */
const HANDOVER_MS = 3_000;

/** Takes over the window of a former video. After the returned function is called, the window closes unless another video takes it. */
export function inheritPictureInPicture(media: HTMLVideoElement): () => void {
  const take = (): void => {
    // Browsers need no click for this while the page has the window.
    if (document.pictureInPictureElement?.isConnected === false) void media.requestPictureInPicture().catch(() => undefined);
  };
  if (media.readyState > 0) take();
  else media.addEventListener('loadedmetadata', take, { once: true });
  return () => void setTimeout(() => closePictureInPicture(media), HANDOVER_MS);
}

export function closePictureInPicture(media: HTMLVideoElement): void {
  if (document.pictureInPictureElement === media) void document.exitPictureInPicture().catch(() => undefined);
}
