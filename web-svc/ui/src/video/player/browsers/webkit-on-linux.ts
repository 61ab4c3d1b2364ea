/** WebKit on Linux, as in GNOME Web and many televisions, plays with GStreamer. */

/**
 * Shaka calls `abort` when a video gets its final length, at the end of its encode or of a broadcast. This WebKit then forgets the
 * init segment, and silently drops all further segments. The player appends only whole segments, so there is nothing to abort.
 */
export function keepInitSegments(): void {
  const isAffected = navigator.vendor.startsWith('Apple') && navigator.userAgent.includes('Linux');
  if (isAffected && 'SourceBuffer' in window) SourceBuffer.prototype.abort = () => undefined;
}
