//! Runs whisper.cpp on one window of audio.

use triton_speech_core::{
    Error, Result,
    audio::{FRAME_SAMPLES, SECOND},
};
use whisper_rs::{
    DtwMode, DtwModelPreset, DtwParameters, FullParams, SamplingStrategy, WhisperContext, WhisperContextParameters,
    WhisperError, WhisperState,
};

use super::{Language, Listener, c_int};
use crate::{
    model_file::{Dimensions, ModelFile},
    text::{Hearing, Token},
};

/// The fast matrix product needs a multiple of 16 frames. With Whisper's own 1,500, a window takes a third longer.
const CONTEXT_STEP: usize = 16;
const MAX_CONTEXT: usize = 1488;
/// With less context, or with less silence after the audio, the model often repeats itself.
const MIN_CONTEXT: usize = 384;
const SPARE_CONTEXT: usize = 64;
/// Aligning a token takes 0.7 MiB with `base`, so this limit keeps a job below 400 MiB. A retry gets the rest.
const MAX_TOKENS: usize = 160;

type Outcome<T> = std::result::Result<T, WhisperError>;

pub(crate) struct Whisper {
    context: WhisperContext,
    state: WhisperState,
    languages: usize,
    threads: u8,
}

impl Whisper {
    pub(crate) fn load(file: ModelFile, threads: u8) -> Result<Self> {
        // This silences the log, because standard error is for our own message.
        whisper_rs::install_logging_hooks();
        let ModelFile { dimensions, bytes } = file;
        let dtw_parameters = DtwParameters { mode: alignment_heads(&dimensions), ..DtwParameters::default() };
        // Flash attention is slower on a processor, and gives no word times.
        let parameters = WhisperContextParameters { flash_attn: false, dtw_parameters, ..Default::default() };
        let context = WhisperContext::new_from_buffer_with_params(&bytes, parameters).map_err(Error::recognition)?;
        drop(bytes);
        let state = context.create_state().map_err(Error::recognition)?;
        Ok(Self { context, state, languages: dimensions.languages(), threads })
    }

    /// Tells only the language, which saves the time of decoding the words.
    pub(super) fn identify(&mut self, samples: Vec<f32>) -> Result<Hearing> {
        self.hear(samples, Language::ENGLISH, 1).map_err(Error::recognition)
    }

    fn tokens(&self) -> Outcome<Vec<Token>> {
        let mut tokens = Vec::new();
        for segment in self.state.as_iter() {
            for token in (0..segment.n_tokens()).filter_map(|index| segment.get_token(index)) {
                let data = token.token_data();
                if data.id < self.context.token_eot() {
                    // The time is in hundredths of a second.
                    let end = usize::try_from(data.t_dtw).unwrap_or(0) * SECOND / 100;
                    tokens.push(Token { bytes: token.to_bytes()?.to_vec(), end, log_probability: data.plog });
                }
            }
        }
        Ok(tokens)
    }

    /// The probability that nobody speaks, and that of each language, for the window that was encoded last.
    ///
    /// whisper.cpp reads the first from the wrong position, and would encode the window again for the others.
    fn first_impression(&mut self) -> Outcome<(f32, Vec<f32>)> {
        self.state.decode(&[self.context.token_sot()], 0, self.threads.into())?;
        let logits = self.state.get_logits()?;
        let no_speech = softmax(logits)[index(self.context.token_nosp())];
        let languages = match self.languages {
            0 => vec![1.0],
            count => softmax(&logits[index(self.context.token_lang(0))..][..count]),
        };
        Ok((no_speech, languages))
    }

    fn hear(&mut self, mut samples: Vec<f32>, language: Language, max_tokens: usize) -> Outcome<Hearing> {
        // Only the newest models tell Cantonese from Chinese.
        let language = match self.languages {
            0 => Language::ENGLISH,
            count if language.0 >= count => Language::CHINESE,
            _ => language,
        };
        // The alignment of words aborts the program on very short audio.
        samples.resize(samples.len().max(SECOND * FRAME_SAMPLES), 0.0);
        let frames = samples.len() / FRAME_SAMPLES;
        // Half a token for each frame is enough for every script, and ends a repetition loop early.
        let max_tokens = max_tokens.min(frames / 2);
        let mut parameters = FullParams::new(SamplingStrategy::Greedy { best_of: 1 });
        parameters.set_n_threads(self.threads.into());
        parameters.set_language(Some(language.code()));
        let context = (frames + SPARE_CONTEXT).next_multiple_of(CONTEXT_STEP).clamp(MIN_CONTEXT, MAX_CONTEXT);
        parameters.set_audio_ctx(c_int(context));
        parameters.set_max_tokens(c_int(max_tokens));
        // With timestamp tokens, the model drops unfinished sentences, and whisper.cpp encodes the rest again.
        parameters.set_no_timestamps(true);
        // Earlier text causes repetition loops, and sampling at a higher temperature invents words.
        parameters.set_n_max_text_ctx(0);
        parameters.set_temperature_inc(0.0);
        self.state.full(parameters, &samples)?;

        let tokens = self.tokens()?;
        let (no_speech, languages) = self.first_impression()?;
        let likeliest = (0..languages.len()).max_by(|&a, &b| languages[a].total_cmp(&languages[b])).unwrap_or(0);
        Ok(Hearing {
            is_cut_off: tokens.len() > max_tokens,
            tokens,
            frames,
            no_speech,
            language_probability: languages[language.0],
            likeliest: (Language(likeliest), languages[likeliest]),
            is_multilingual: self.languages > 0,
        })
    }
}

impl Listener for Whisper {
    fn listen(&mut self, samples: Vec<f32>, language: Language) -> Result<Hearing> {
        self.hear(samples, language, MAX_TOKENS).map_err(Error::recognition)
    }
}

/// The attention heads that follow the audio. whisper.cpp knows them for the published models.
fn alignment_heads(model: &Dimensions) -> DtwMode<'static> {
    let size = (model.decoder_layers, model.decoder_attention_heads);
    let model_preset = match (size, model.languages()) {
        ((4, 6), 0) => DtwModelPreset::TinyEn,
        ((4, 6), _) => DtwModelPreset::Tiny,
        ((6, 8), 0) => DtwModelPreset::BaseEn,
        ((6, 8), _) => DtwModelPreset::Base,
        ((12, 12), 0) => DtwModelPreset::SmallEn,
        ((12, 12), _) => DtwModelPreset::Small,
        ((24, 16), 0) => DtwModelPreset::MediumEn,
        ((24, 16), _) => DtwModelPreset::Medium,
        ((32, 20), 99) => DtwModelPreset::LargeV2,
        ((32, 20), 100) => DtwModelPreset::LargeV3,
        ((4, 20), 100) => DtwModelPreset::LargeV3Turbo,
        _ => return DtwMode::TopMost { n_top: 1 },
    };
    DtwMode::ModelPreset { model_preset }
}

fn softmax(logits: &[f32]) -> Vec<f32> {
    let highest = logits.iter().copied().fold(f32::MIN, f32::max);
    let weights = logits.iter().map(|logit| (logit - highest).exp());
    let sum: f32 = weights.clone().sum();
    weights.map(|weight| weight / sum).collect()
}

fn index(token: i32) -> usize {
    token.try_into().expect("ids of tokens are positive")
}
