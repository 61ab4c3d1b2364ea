//! Finds the invisible characters that pasted text brings along.

use icu_properties::{CodePointSetData, props::DefaultIgnorableCodePoint};

/// The characters of a name, each with true if people can see its effect.
pub fn with_visibility(name: &str) -> impl Iterator<Item = (char, bool)> {
    let earlier = std::iter::once(' ').chain(name.chars());
    name.chars().zip(earlier).map(|(character, before)| {
        let is_visible = match character {
            // The ordinary space, and that of Chinese and Japanese.
            ' ' | '\u{3000}' => true,
            // Joiners and variation selectors shape Persian, Indic and East Asian scripts, and emoji. The alphabets
            // before Arabic do not use them.
            '\u{200c}' | '\u{200d}' | '\u{180b}'..='\u{180f}' | '\u{fe00}'..='\u{fe0f}' | '\u{e0100}'..='\u{e01ef}' => {
                before >= '\u{600}' && before != character
            }
            // The empty cell of Braille.
            '\u{2800}' => false,
            _ => {
                let is_ignorable = CodePointSetData::new::<DefaultIgnorableCodePoint>().contains(character);
                !(is_ignorable || character.is_whitespace() || character.is_control())
            }
        };
        (character, is_visible)
    })
}

/// Removes the invisible characters, and replaces unusual spaces with the ordinary one.
pub fn visible_form(name: &str) -> String {
    let visible = with_visibility(name).filter_map(|(character, is_visible)| {
        if is_visible { Some(character) } else { character.is_whitespace().then_some(' ') }
    });
    visible.collect::<String>().trim().to_owned()
}
