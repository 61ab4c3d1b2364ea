/**
 * Lets shaka play the early video wherever the ladder is not encoded yet. It sees only the qualities of the ladder, so choosing one
 * works as always. Each of their segments is either the real one, or consists of the early segments with the same times.
 */

import shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';

type Reference = shaka.media.SegmentReference;

const TYPE = 'application/x-early-dash';
/** The id of the early video in the manifest. */
const EARLY_ID = 'early';
/** Shorter than any frame. */
const ROUNDING_S = 0.002;

export function isEarlySegment(address: string): boolean {
  return address.includes(`/${EARLY_ID}/seg-`);
}

export class MixedLadder {
  /** The length of the ladder's beginning that exists. */
  encoded_s = 0;
  /** False if the manifest has no early video. */
  hasEarly = false;
  /** The end of the early segment that has arrived last, or 0. The rest of that segment of the ladder has to be early, too. */
  arrived_s = 0;

  /** Returns the type to pass to `load`. It selects a parser for this object, and never leaves the page. */
  register(): string {
    shaka.media.ManifestParser.registerParserByMime(TYPE, () => {
      const parser = new shaka.dash.DashParser() as unknown as shaka.extern.ManifestParser;
      const start = parser.start.bind(parser);
      parser.start = async (address, player) => this.#mix(await start(address, player));
      return parser;
    });
    return TYPE;
  }

  async #mix(manifest: shaka.extern.Manifest): Promise<shaka.extern.Manifest> {
    const early = manifest.variants.find(({ video }) => video?.originalId === EARLY_ID)?.video;
    if (!early) return manifest;
    this.hasEarly = true;
    manifest.variants = manifest.variants.filter(({ video }) => video !== early);
    const parts = await referencesOf(early);
    for (const stream of new Set(manifest.variants.flatMap(({ video }) => video ?? []))) {
      const references = await referencesOf(stream);
      const index = new shaka.media.SegmentIndex(references);
      index.get = (position: number): Reference | null => this.#choose(references[position], parts);
      stream.segmentIndex = index;
      stream.createSegmentIndex = () => Promise.resolve();
      stream.closeSegmentIndex = undefined;
    }
    return manifest;
  }

  #choose(real: Reference | undefined, parts: Reference[]): Reference | null {
    if (!real) return null;
    const isEncoded = real.getEndTime() <= this.encoded_s + ROUNDING_S;
    const hasBegunEarly = real.getStartTime() + ROUNDING_S < this.arrived_s && this.arrived_s < real.getEndTime() - ROUNDING_S;
    return isEncoded && !hasBegunEarly ? real : composedOf(real, parts);
  }
}

async function referencesOf(stream: shaka.extern.Stream): Promise<Reference[]> {
  await stream.createSegmentIndex();
  return [...(stream.segmentIndex ?? [])].filter((reference) => reference !== null);
}

/** Returns a segment with the times of `real`, which shaka loads part by part. */
function composedOf(real: Reference, parts: Reference[]): Reference {
  const start_s = real.getStartTime();
  const end_s = real.getEndTime();
  const inside = parts.filter((part) => part.getStartTime() > start_s - ROUNDING_S && part.getEndTime() < end_s + ROUNDING_S);
  const { AVAILABLE } = shaka.media.SegmentReference.Status;
  const hasAllParts = true;
  return new shaka.media.SegmentReference(
    start_s,
    end_s,
    () => [],
    0,
    null,
    null,
    0,
    0,
    Infinity,
    inside,
    '',
    null,
    null,
    AVAILABLE,
    null,
    hasAllParts,
  );
}
