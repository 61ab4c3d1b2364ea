/** AirPlay in Safari. A television cannot play from Media Source, so it gets the address of the HLS playlist. */

interface SafariMedia extends HTMLVideoElement {
  webkitShowPlaybackTargetPicker?(): void;
}

interface AvailabilityEvent extends Event {
  availability?: string;
}

/** Adds the playlist as a second source, as WebKit requires, until the returned function is called. */
export function offerToAirPlay(media: SafariMedia, hls: string): () => void {
  if (!media.webkitShowPlaybackTargetPicker) return () => undefined;
  const source = Object.assign(document.createElement('source'), { type: 'application/x-mpegURL', src: hls });
  media.append(source);
  media.disableRemotePlayback = false;
  return () => source.remove();
}

/** Reports if there is a device to play on, until the returned function is called. */
export function followAirPlay(media: HTMLVideoElement, report: (isAvailable: boolean) => void): () => void {
  const name = 'webkitplaybacktargetavailabilitychanged';
  const listener = (event: AvailabilityEvent): void => report(event.availability === 'available');
  media.addEventListener(name, listener);
  return () => media.removeEventListener(name, listener);
}

export function chooseAirPlayDevice(media: SafariMedia | null): void {
  media?.webkitShowPlaybackTargetPicker?.();
}
