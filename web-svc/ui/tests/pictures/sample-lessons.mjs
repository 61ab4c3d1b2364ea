/** Draws the slides of a biology course, and makes clips of them. */

import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';

const SENTENCE_S = 3;
const SENTENCES = [
  'Every living thing is made of cells.',
  'A thin membrane surrounds each one.',
  'Sorry, let me close the window first.',
  'The nucleus holds the genes.',
  'Mitochondria supply the energy.',
  'Next time, we will watch a cell divide.',
];

export const LESSONS = [
  { title: 'Inside a cell', hue: 165, cells: [[960, 360, 210]] },
  {
    title: 'How cells divide',
    hue: 265,
    cells: [
      [880, 250, 150],
      [1040, 480, 150],
    ],
  },
  {
    title: 'From cells to tissue',
    hue: 15,
    cells: [
      [850, 250, 115],
      [1085, 270, 115],
      [950, 465, 115],
    ],
  },
  {
    title: 'Life in a pond',
    hue: 210,
    cells: [
      [830, 200, 70],
      [1050, 340, 140],
      [850, 520, 95],
    ],
  },
];

export function ffmpeg(...options) {
  return promisify(execFile)('ffmpeg', ['-v', 'error', '-y', ...options]);
}

/** Returns the path of a JPEG file. */
export async function drawSlide(page, folder, { title, hue, cells }) {
  const file = path.join(folder, `${title}.jpg`);
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.setContent(`
    <body style="margin: 0; background: hsl(${hue} 55% 26%); color: white; font: bold 96px sans-serif">
      <svg width="1280" height="720" style="position: absolute">${cells.map((cell) => drawCell(cell, hue)).join('')}</svg>
      <div style="width: 560px; padding: 240px 90px 0">${title}</div>
    </body>`);
  await page.screenshot({ path: file });
  return file;
}

function drawCell([x, y, radius], hue) {
  return `
    <g transform="translate(${x} ${y}) scale(${radius / 100}) rotate(${x + y})">
      <circle r="100" fill="hsl(${hue} 60% 78%)" stroke="hsl(${hue} 55% 55%)" stroke-width="8" />
      <circle cx="-20" cy="-15" r="34" fill="hsl(${hue} 50% 40%)" />
      <ellipse cx="50" cy="15" rx="11" ry="22" fill="#f2a93b" />
      <ellipse cx="-10" cy="58" rx="22" ry="11" fill="#f2a93b" />
    </g>`;
}

/** Returns the path of a clip that shows the slide, while a synthetic voice reads the sentences. */
export async function filmSlide(slide) {
  const clip = slide.replace('.jpg', '.mp4');
  const voices = SENTENCES.map((text, index) => `flite=text='${text}',apad,atrim=0:${SENTENCE_S}[s${index}];`);
  const inputs = SENTENCES.map((_, index) => `[s${index}]`);
  const speech = `${voices.join('')}${inputs.join('')}concat=n=${SENTENCES.length}:v=0:a=1`;
  const output = ['-t', String(SENTENCES.length * SENTENCE_S), '-pix_fmt', 'yuv420p', '-preset', 'ultrafast', clip];
  await ffmpeg('-loop', '1', '-framerate', '5', '-i', slide, '-filter_complex', speech, ...output);
  return clip;
}

export function captions() {
  const time = (index) => `00:${String(index * SENTENCE_S).padStart(2, '0')}.000`;
  const cues = SENTENCES.map((text, index) => `${time(index)} --> ${time(index + 1)}\n${text}\n`);
  return Buffer.from(['WEBVTT\n', ...cues].join('\n'));
}
