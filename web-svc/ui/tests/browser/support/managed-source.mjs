/** Gives Chromium the media source of Safari, which tells the player when it may load. */

/** WebKit stops the loading at 30 s of buffer, and allows it again below 10 s. */
export function useManagedSource(page, limits = { low_s: 10, high_s: 30 }) {
  return page.addInitScript(({ low_s, high_s }) => {
    window.ManagedMediaSource = class extends MediaSource {
      streaming = true;

      constructor() {
        super();
        const timer = setInterval(() => this.#check(), 50);
        this.addEventListener('sourceclose', () => clearInterval(timer));
      }

      #check() {
        const { buffered, currentTime } = document.querySelector('video');
        const ranges = Array.from(buffered, (_, i) => ({ start_s: buffered.start(i), end_s: buffered.end(i) }));
        const range = ranges.find(({ start_s, end_s }) => start_s <= currentTime && currentTime <= end_s);
        const ahead_s = range ? range.end_s - currentTime : 0;
        if (this.streaming ? ahead_s < high_s : ahead_s >= low_s) return;
        this.streaming = !this.streaming;
        this.dispatchEvent(new Event(this.streaming ? 'startstreaming' : 'endstreaming'));
      }
    };
  }, limits);
}
