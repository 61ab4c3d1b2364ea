/** True if another website shows this player in a sandboxed frame, as WordPress does. It has no cookies there, so nobody is signed in. */
export const isIsolated: boolean = globalThis.origin === 'null';
