/** Phones lock and laptops sleep after a while, which stops uploads. A screen that stays on prevents both. */

/** Keeps the screen on until the returned function is called. Browsers offer this only over HTTPS and on localhost. */
export function keepScreenOn(): () => void {
  let lock: Promise<WakeLockSentinel | null> | undefined;
  const request = (): void => {
    // Hidden tabs lose the lock. Browsers also refuse it if the battery is almost empty.
    if (!document.hidden) lock = navigator.wakeLock?.request('screen').catch(() => null);
  };
  request();
  document.addEventListener('visibilitychange', request);
  return () => {
    document.removeEventListener('visibilitychange', request);
    void lock?.then((held) => held?.release());
  };
}
