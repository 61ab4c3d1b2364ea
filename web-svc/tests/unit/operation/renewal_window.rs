//! Unit tests of `operation::https::acme::renewal_window`.

use rcgen::{CertificateParams, KeyIdMethod, KeyPair};
use web_svc::operation::https::acme::{Issued, renewal_window::identifier};

#[test]
fn serial_number_keeps_its_sign() {
    for (serial, expected) in [(vec![0x01, 0x02], "AQID.AQI"), (vec![0x80, 0x02], "AQID.AIAC")] {
        let key = KeyPair::generate().unwrap();
        let mut params = CertificateParams::default();
        params.serial_number = Some(serial.into());
        params.key_identifier_method = KeyIdMethod::PreSpecified(vec![1, 2, 3]);
        params.use_authority_key_identifier_extension = true;
        let issued = Issued { chain_pem: params.self_signed(&key).unwrap().pem(), key_pem: key.serialize_pem() };
        assert_eq!(identifier(&issued).unwrap().to_string(), expected);
    }
}
