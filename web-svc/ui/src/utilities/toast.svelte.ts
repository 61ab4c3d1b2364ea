/** The message at the bottom of the page, which may offer to undo something, or another action. There is at most one. */

export interface Toast {
  text: string;
  undo: (() => Promise<void>) | null;
  action: { label: string; run(): void } | null;
  /** Runs when the message disappears, also after an undo. */
  onEnd: (() => void) | null;
}

class Toaster {
  current: Toast | null = $state.raw(null);

  show(text: string, undo: (() => Promise<void>) | null = null, onEnd: (() => void) | null = null): void {
    this.hide();
    this.current = { text, undo, action: null, onEnd };
  }

  /** Shows a message unless another one is there, which may offer an undo. Returns a function that ends it. */
  showIfFree(text: string): () => void {
    if (!this.current) this.show(text);
    return () => {
      if (this.current?.text === text) this.hide();
    };
  }

  /** Shows a message with a button of its own. */
  offer(text: string, label: string, run: () => void): void {
    this.hide();
    this.current = { text, undo: null, action: { label, run }, onEnd: null };
  }

  hide(): void {
    const last = this.current;
    this.current = null;
    last?.onEnd?.();
  }
}

export const toaster = new Toaster();
