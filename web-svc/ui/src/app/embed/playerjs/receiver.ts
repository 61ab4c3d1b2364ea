/** The player's side of Player.js: https://github.com/embedly/player.js/blob/master/SPEC.rst */

const CONTEXT = 'player.js';
const VERSION = '0.0.11';
const EVENTS = ['ready', 'play', 'pause', 'ended', 'timeupdate', 'progress', 'seeked', 'error'] as const;

const MESSAGE_CHARS_MAX = 4_096;
const LISTENERS_MAX = 100;
const WAITING_MAX = 100;
/** A client that loads after the frame has missed `ready`, and never asks for it. So it repeats until the page says something. */
const ANNOUNCEMENTS_MAX = 30;
const ANNOUNCEMENT_PAUSE_MS = 1_000;

/** The protocol defines the codes -1, 1 and 2, and its library also uses 3. */
export const ERRORS = {
  network: { code: -1, msg: 'The video does not load.' },
  browser: { code: 1, msg: 'This browser cannot play the video.' },
  method: { code: 2, msg: 'The method is not supported.' },
  value: { code: 4, msg: 'The value is not valid for this method.' },
  refused: { code: 5, msg: 'The browser refuses to play. Mute the video, or wait for a click.' },
  unavailable: { code: 6, msg: 'The video is not available.' },
  listeners: { code: 7, msg: 'The event has too many listeners.' },
};

type EventName = (typeof EVENTS)[number];
type Listener = string | number | undefined;
/** The page gets the result of each method whose name begins with `get`. */
export type Methods = Record<string, (value: unknown) => unknown>;

interface Command {
  method: string;
  value: unknown;
  listener: Listener;
}

export class Receiver {
  readonly #frame: Window;
  readonly #listeners = new Map<unknown, Set<Listener>>(EVENTS.map((name) => [name, new Set()]));
  readonly #waiting: Command[] = [];
  #methods: Methods | null = null;
  #announcements = 0;
  #hasHeard = false;
  #isPlaying = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(frame: Window) {
    this.#frame = frame;
  }

  /** The browser enforces `--embed-origins` through `frame-ancestors`, so every parent is an allowed one. */
  receive({ source, data }: Pick<MessageEvent, 'source' | 'data'>): void {
    const command = source === this.#frame.parent ? parseCommand(data) : null;
    if (!command) return;
    this.#hasHeard = true;
    if (this.#methods) this.#run(command, this.#methods);
    else if (this.#waiting.length < WAITING_MAX) this.#waiting.push(command);
  }

  /** Gives the page control until the returned function is called. At all other times, its commands wait without an answer. */
  connect(methods: Methods): () => void {
    this.#methods = methods;
    this.#announce(methods);
    for (const command of this.#waiting.splice(0)) this.#run(command, methods);
    return () => {
      this.#methods = null;
      clearTimeout(this.#timer);
    };
  }

  emit(event: EventName, value?: unknown): void {
    for (const listener of this.#listeners.get(event) ?? []) this.#send(event, value, listener);
  }

  /** Emits `play` or `pause` if the state differs from the last one, which may be that of an earlier video. */
  setPlaying(isPlaying: boolean): void {
    if (isPlaying !== this.#isPlaying) this.emit(isPlaying ? 'play' : 'pause');
    this.#isPlaying = isPlaying;
  }

  #run({ method, value, listener }: Command, methods: Methods): void {
    if (method === 'addEventListener') return value === 'ready' ? this.#sendReady(methods, listener) : this.#add(value, listener);
    if (method === 'removeEventListener') return this.#remove(value, listener);
    if (!Object.hasOwn(methods, method)) return this.emit('error', ERRORS.method);
    const result = methods[method]?.(value);
    if (method.startsWith('get')) this.#send(method, result, listener);
  }

  /** Clients also ask for the events of other players, so an unknown one is no error. */
  #add(event: unknown, listener: Listener): void {
    const listeners = this.#listeners.get(event);
    if (!listeners || listeners.has(listener)) return;
    if (listeners.size < LISTENERS_MAX) listeners.add(listener);
    else this.emit('error', ERRORS.listeners);
  }

  #remove(event: unknown, listener: Listener): void {
    if (listener === undefined) this.#listeners.get(event)?.clear();
    else this.#listeners.get(event)?.delete(listener);
  }

  #announce(methods: Methods): void {
    if (this.#announcements >= (this.#hasHeard ? 1 : ANNOUNCEMENTS_MAX)) return;
    this.#announcements += 1;
    this.#sendReady(methods, undefined);
    this.#timer = setTimeout(() => this.#announce(methods), ANNOUNCEMENT_PAUSE_MS);
  }

  /** Clients compare `src` with that of their frame, including the query and the fragment. */
  #sendReady(methods: Methods, listener: Listener): void {
    const names = [...Object.keys(methods), 'addEventListener', 'removeEventListener'];
    this.#send('ready', { src: this.#frame.location.href, events: EVENTS, methods: names }, listener);
  }

  /** A page may hide its origin. `*` reaches nobody else, because a frame ends with the document around it. */
  #send(event: string, value: unknown, listener: Listener): void {
    this.#frame.parent.postMessage(JSON.stringify({ context: CONTEXT, version: VERSION, event, value, listener }), '*');
  }
}

/** Pages send JSON or plain objects, and also messages for other scripts. */
function parseCommand(data: unknown): Command | null {
  try {
    const text = typeof data === 'string' ? data : JSON.stringify(data);
    if (text.length > MESSAGE_CHARS_MAX) return null;
    const { context, method, value, listener } = JSON.parse(text) as Record<string, unknown>;
    if (context !== CONTEXT || typeof method !== 'string') return null;
    return { method, value, listener: typeof listener === 'string' || typeof listener === 'number' ? listener : undefined };
  } catch {
    return null;
  }
}
