/** Chooses a voice of this device for a language. Pure. */

import { inLanguage } from '../../../api/captions/caption-names';

/** The properties for an utterance. Without a voice, the system chooses one for `lang`. */
export interface VoiceChoice {
  lang: string;
  voice?: SpeechSynthesisVoice;
}

/** `locale` is the person's own, whose accent they know best. */
export function chooseVoice(voices: SpeechSynthesisVoice[], language: string, locale: string): VoiceChoice | undefined {
  const local = voices.filter((voice) => voice.localService).map((voice) => ({ voice, language: standardTag(voice.lang) }));
  const defaults = local.filter(({ voice }) => voice.default);
  const wanted = locale.startsWith(`${language}-`) ? locale : language;
  const best = inLanguage(defaults, wanted) ?? inLanguage(local, wanted);
  if (!best) return undefined;
  // WebKit marks every voice as the default, and the first one can be a joke. No voice there sends the text away.
  if (defaults.length === voices.length) return { lang: best.language };
  return { lang: best.language, voice: best.voice };
}

/** On Android, Chrome writes `en_GB`, and Firefox writes `eng-US-f000`. */
function standardTag(written: string): string {
  const start = /^[a-z]{2,3}(-[a-z]{4})?(-[a-z]{2}|-\d{3})?\b/i.exec(written.replaceAll('_', '-'));
  return start ? new Intl.Locale(start[0]).baseName : written;
}
