/** Small choices that the browser keeps. Some browsers forbid storage, for example in frames of other sites. */

export function readChoice(key: string): string | null {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

/** Null forgets the choice. Returns false if the browser refuses, or has no room. */
export function saveChoice(key: string, value: string | null): boolean {
  try {
    if (value === null) localStorage.removeItem(key);
    else localStorage.setItem(key, value);
    return true;
  } catch {
    // The choice then lasts until the page is closed.
    return false;
  }
}

export function choiceKeys(prefix: string): string[] {
  try {
    return Object.keys(localStorage).filter((key) => key.startsWith(prefix));
  } catch {
    return [];
  }
}
