//! Unit tests of `import::formats::takeout::table`.

use admin_cli::import::formats::takeout::table::Table;
use proptest::{prelude::*, test_runner::RngSeed};

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn text_survives_every_delimiter(text in "[a-zü,;\t\n\"]{0,9}", delimiter in "[,;\t]") {
        let quoted = text.replace('"', "\"\"");
        let file = format!("My videos|\n|\nId|Text\nabcdefghij0|\"{quoted}\"\n\n").replace('|', &delimiter);
        let table = Table::parse(&file);
        prop_assert_eq!(table.header, ["Id", "Text"]);
        prop_assert_eq!(table.rows, [["abcdefghij0", text.trim()]]);
    }
}
