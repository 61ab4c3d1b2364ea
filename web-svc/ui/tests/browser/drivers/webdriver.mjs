/** The part that the drivers of Firefox and WebKit share. Both understand the commands of WebDriver, but over different connections. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { WINDOW } from './visitor.mjs';

/**
 * Opens a session. `connect` starts its programs with the function that it gets, and returns a function that sends a command.
 * @returns {Promise<import('./visitor.mjs').Driver>}
 */
export async function openSession(connect) {
  const programs = [];
  const close = () => Promise.all(programs.map(stop));

  async function start(name, flags, variables) {
    const program = spawn(name, flags, { env: { PATH: process.env.PATH, ...variables }, stdio: ['ignore', 'pipe', 'ignore'] });
    await once(program, 'spawn');
    programs.push(program);
    program.stdout.resume();
    return program;
  }

  try {
    const send = await connect(start);
    await send('SetWindowRect', WINDOW);
    return { ...actionsOf(send), close };
  } catch (error) {
    await close();
    throw error;
  }
}

function actionsOf(send) {
  const useMouse = (...actions) => send('PerformActions', { actions: [{ type: 'pointer', id: 'mouse', actions }] });
  const moveTo = ({ x, y }) => ({ type: 'pointerMove', x, y });

  async function enter(xpath, text) {
    const [id] = Object.values(await send('FindElement', { using: 'xpath', value: xpath }));
    await send('ElementSendKeys', { id, text });
  }

  return {
    visit: (url) => send('Navigate', { url }),
    evaluate: (script, argument) => send('ExecuteScript', { script: `return (${script})(arguments[0])`, args: [argument] }),
    point: (position) => useMouse(moveTo(position)),
    click: (position) => useMouse(moveTo(position), { type: 'pointerDown', button: 0 }, { type: 'pointerUp', button: 0 }),
    enter,
    // WebDriver chooses a file by entering its path.
    chooseFile: enter,
    screenshot: async () => Buffer.from(await send('TakeScreenshot', { full: false }), 'base64'),
  };
}

async function stop(program) {
  if (program.kill()) await once(program, 'exit');
}
