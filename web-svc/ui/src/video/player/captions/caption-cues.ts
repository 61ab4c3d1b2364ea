/** Lets the browser read a WebVTT file, with its markup and character references. */

/** Chromium collects a track that is not in the page, even while it loads. It then fires no event. */
const loading = new Set<HTMLTrackElement>();

export function loadTrackCues(address: string, crossOrigin: string | null = null): Promise<VTTCue[]> {
  const element = document.createElement('track');
  // Browsers load a track only for a media element, which need not be in the page.
  Object.assign(document.createElement('video'), { crossOrigin }).append(element);
  loading.add(element);
  return new Promise<VTTCue[]>((resolve, reject) => {
    element.onload = () => resolve([...(element.track.cues ?? [])] as VTTCue[]);
    element.onerror = () => reject(new Error(`the captions at ${address} did not load`));
    element.src = address;
    element.track.mode = 'hidden';
  }).finally(() => loading.delete(element));
}
