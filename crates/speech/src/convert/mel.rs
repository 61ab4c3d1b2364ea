//! Computes Whisper's mel filters. Only older model folders contain them.

/// The frequencies of a Fourier transform of 400 samples. They are 40 Hz apart.
pub(super) const FREQUENCIES: u16 = 201;
const STEP_HZ: f32 = 40.0;

/// Triangles of equal area on Slaney's mel scale, from 0 to 8 kHz. Each filter has a weight for each frequency.
pub(super) fn filters(count: u16) -> Vec<f32> {
    // The scale is linear up to 1 kHz, which is 15 mel. Above, 27 mel multiply the frequency by 6.4.
    let top_mel = 15.0 + 27.0 * 8_f32.log(6.4);
    let corner_hz = |index: u16| {
        let mel = top_mel * f32::from(index) / f32::from(count + 1);
        if mel < 15.0 { mel * 1000.0 / 15.0 } else { 1000.0 * 6.4_f32.powf((mel - 15.0) / 27.0) }
    };
    let filter = |index: u16| {
        let [low, peak, high] = [index, index + 1, index + 2].map(corner_hz);
        (0..FREQUENCIES).map(move |frequency| {
            let hz = f32::from(frequency) * STEP_HZ;
            let height = f32::min((hz - low) / (peak - low), (high - hz) / (high - peak));
            height.max(0.0) * 2.0 / (high - low)
        })
    };
    (0..count).flat_map(filter).collect()
}
