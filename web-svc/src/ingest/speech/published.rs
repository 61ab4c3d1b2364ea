//! The published models, with the size and the hash of each file.

/// A repository of Hugging Face, at one commit.
#[derive(Debug, PartialEq, Eq)]
pub struct Published {
    pub(super) name: &'static str,
    pub(super) repository: &'static str,
    pub(super) commit: &'static str,
    pub(super) files: [PublishedFile; 4],
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct PublishedFile {
    pub(super) name: &'static str,
    pub(super) bytes: u64,
    pub(super) sha256: &'static str,
}

impl Published {
    pub(super) fn bytes(&self) -> u64 {
        self.files.iter().map(|file| file.bytes).sum()
    }
}

pub(super) static TINY: Published = Published {
    name: "tiny",
    repository: "openai/whisper-tiny",
    commit: "169d4a4341b33bc18d8881c4b69c2e104e1cc0af",
    files: [
        config(1_983, "ffdccec4f3211f4c63310f2b7098f309fe70f3952cedc5e4d11e43f5b2379b98"),
        PREPROCESSOR,
        VOCABULARY,
        weights(151_061_672, "7ebd0e69e78190ffe1438491fa05cc1f5c1aa3a4c4db3bc1723adbb551ea2395"),
    ],
};

pub(super) static BASE: Published = Published {
    name: "base",
    repository: "openai/whisper-base",
    commit: "e37978b90ca9030d5170a5c07aadb050351a65bb",
    files: [
        config(1_983, "a153c53883a6799b6f056b4a8d1a515c9926d03994682ba88a7616618d7da0c1"),
        PREPROCESSOR,
        VOCABULARY,
        weights(290_403_936, "07cadb9f25677c8d50df603e66a98fbd842cce45047139baeb16e6219a1e807b"),
    ],
};

pub(super) static SMALL: Published = Published {
    name: "small",
    repository: "openai/whisper-small",
    commit: "973afd24965f72e36ca33b3055d56a652f456b4d",
    files: [
        config(1_967, "e6a2b489da1b5aed65a8eb8d1e7466fa867ad5643a8bc138ba708bd56b2875c4"),
        PREPROCESSOR,
        VOCABULARY,
        weights(966_995_080, "1d7734884874f1a1513ed9aa760a4f8e97aaa02fd6d93a3a85d27b2ae9ca596b"),
    ],
};

/// NVIDIA publishes it under CC BY 4.0, which demands the credit on the Machines page and in the manual.
pub(super) static PARAKEET: Published = Published {
    name: "parakeet",
    repository: "nvidia/parakeet-tdt-0.6b-v3",
    commit: "541d1f99c6b0c3cd0b11a95167540bb8edefd82b",
    files: [
        config(1_153, "e747b85e1bdfd300c8b8ac63bac8dd5221f8fe9bc275b48d06c735fcd6971b6e"),
        PublishedFile {
            name: "processor_config.json",
            bytes: 392,
            sha256: "8346a93a3b987fa1dec57a78f045cd0817d21786589a5a096b41a57a446fd1d7",
        },
        PublishedFile {
            name: "tokenizer.json",
            bytes: 1_159_960,
            sha256: "bd321b096832a3f270bd3b2a88823957920f1a5c5ada71114a26ea729d0cbe91",
        },
        weights(2_508_311_120, "3a2026366188c8c68598edbbff92f8d11590a08e0ae2e6775544e7b07d6a5e11"),
    ],
};

const PREPROCESSOR: PublishedFile = PublishedFile {
    name: "preprocessor_config.json",
    bytes: 184_990,
    sha256: "9b5cd03a36fbb8a627c64d98a5b5b126ead95a77720723944487311f0110b666",
};

const VOCABULARY: PublishedFile = PublishedFile {
    name: "vocab.json",
    bytes: 835_550,
    sha256: "8f680bba319e01a653d2e8a5dbc17a9157179e0576e6ce74ce0c06356c6e24f9",
};

const fn config(bytes: u64, sha256: &'static str) -> PublishedFile {
    PublishedFile { name: "config.json", bytes, sha256 }
}

const fn weights(bytes: u64, sha256: &'static str) -> PublishedFile {
    PublishedFile { name: "model.safetensors", bytes, sha256 }
}
