//! The kind of pictures that a source has.

/// The content of a source at one place.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Sight {
    /// Little moves, or everything changes in one step. Much of the picture is blank.
    Slide,
    /// Text moves or fades on a plain background.
    MovingPage,
    /// Anything else, or nothing is known.
    #[default]
    Footage,
}

/// The facts about a quiet source that its plan needs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Quiet {
    /// True if it has a few seconds of much movement, such as scrolling.
    pub has_bursts: bool,
    /// True if its own bitstream is too large for a slow line.
    pub has_high_bit_rate: bool,
    /// True if it is so small throughout that even a bad mobile line carries it.
    pub fits_any_line: bool,
}
