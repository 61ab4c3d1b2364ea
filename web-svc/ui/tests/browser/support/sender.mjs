/** An encoder that broadcasts a test picture and a tone over RTMP. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';

export class Sender {
  #flags;
  #ffmpeg;

  constructor({ size, fps }) {
    const sources = [`testsrc2=size=${size}:rate=${fps}`, 'sine'].flatMap((source) => ['-re', '-f', 'lavfi', '-i', source]);
    const encoding = ['-c:v', 'libx264', '-preset', 'ultrafast', '-tune', 'zerolatency', '-g', String(fps), '-c:a', 'aac'];
    this.#flags = ['-v', 'error', ...sources, ...encoding, '-f', 'flv'];
  }

  /** `address` includes the key of the stream. */
  start(address) {
    this.#ffmpeg = spawn('ffmpeg', [...this.#flags, address], { stdio: 'ignore' });
  }

  /** Ends the encoder without a goodbye to the server. */
  async stop() {
    if (this.#ffmpeg?.kill('SIGKILL')) await once(this.#ffmpeg, 'exit');
  }
}
