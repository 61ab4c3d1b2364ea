//! Generates a lecture with known words: light and dark slides that build up, a pointer and a moving speaker.

use std::{fmt::Write as _, path::Path};

use crate::clips;

const WORDS: &str = "replica quorum leader follower election timeout majority machine client request network storage \
                     protein membrane enzyme molecule energy climate ocean pressure volcano mineral harvest market \
                     Größe Übung Wärme Lösung Beispiel Wasser Geschichte Sprache theorem matrix vector integral \
                     history empire treaty village language grammar poetry rhythm painting shadow window";
const LINES: usize = 6;
const WORDS_PER_LINE: usize = 4;

/// A lecture at 30 frames per second.
#[derive(Debug, Clone, Copy)]
pub struct SlideShow<'a> {
    /// The duration of each slide. From six seconds on, its last two lines appear after half of the time.
    pub seconds: &'a [u32],
    pub height: u32,
    /// The speaker's share of the width and of the height, at most 41. That is a sixth of the frame.
    pub speaker_percent: u32,
}

impl SlideShow<'_> {
    /// The words on a slide, which counts from 0.
    pub fn words(slide: usize) -> Vec<&'static str> {
        let words: Vec<&str> = WORDS.split(' ').collect();
        (0..LINES * WORDS_PER_LINE).map(|at| words[(slide * 7 + at * (slide + 1)) % words.len()]).collect()
    }

    /// The number of a slide's words that are in this text.
    pub fn words_found(slide: usize, text: &str) -> usize {
        Self::words(slide).into_iter().filter(|word| text.split_whitespace().any(|read| read == *word)).count()
    }

    /// Writes a video that qualifies for passthrough.
    pub fn generate(&self, file: &Path) {
        self.generate_with(file, &[]);
    }

    /// Writes a video with open groups of pictures, which rule out passthrough.
    pub fn generate_for_encoding(&self, file: &Path) {
        self.generate_with(file, &["-bf", "1", "-x264-params", "open-gop=1"]);
    }

    fn generate_with(&self, file: &Path, options: &[&str]) {
        let (graph, seconds) = (self.graph(), self.seconds.iter().sum::<u32>().to_string());
        let common = ["-f", "lavfi", "-i", &graph, "-t", &seconds, "-preset", "ultrafast", "-g", "300"];
        clips::generate(file, &[&common, options].concat());
    }

    /// Text is drawn only once per second, which saves most of the time.
    fn graph(&self) -> String {
        let (width, height, mut start) = (self.height * 16 / 9, self.height, 0);
        let mut graph = format!("color=white:s={width}x{height}:r=1");
        for (slide, &seconds) in self.seconds.iter().enumerate() {
            let from = |first: u32| format!("enable='between(n,{first},{})'", start + seconds - 1);
            let (paper, ink) = if slide % 4 < 2 { ("white", "black") } else { ("0x1d2535", "white") };
            write!(graph, ",drawbox=c={paper}:t=fill:{}", from(start)).unwrap();
            for (line, words) in Self::words(slide).chunks(WORDS_PER_LINE).enumerate() {
                let when = from(if line >= LINES - 2 && seconds >= 6 { start + seconds / 2 } else { start });
                let (text, size) = (words.join(" "), height / if line == 0 { 16 } else { 26 });
                let place = format!("x=w/20:y=h*(0.06+0.13*{line})");
                write!(graph, ",drawtext=text='{text}':fontsize={size}:fontcolor={ink}:{place}:{when}").unwrap();
            }
            start += seconds;
        }
        let [across, down] = [width, height].map(|side| side * self.speaker_percent / 200 * 2);
        let pointer = height / 120 * 2;
        format!(
            "{graph},format=yuv420p,fps=30[slides];color=red:s={pointer}x{pointer}:r=30[pointer];\
             mandelbrot=s={}x{}:r=30:maxiter=200,trim=end_frame=1,format=yuv420p,noise=c0s=30,gblur=sigma=1.5,loop=-1:1,\
             crop={across}:{down}:(iw-ow)*(1+sin(t)/2)/2:(ih-oh)*(1+sin(1.7*t)/3)/2[speaker];\
             [slides][pointer]overlay=W*(0.4+0.3*sin(t/3)):H*(0.5+0.3*sin(t/2))[screen];[screen][speaker]overlay=W-w:H-h",
            across * 2,
            down * 2
        )
    }
}
