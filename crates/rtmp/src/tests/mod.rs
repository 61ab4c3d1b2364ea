mod conversations;
mod properties;
mod real_ffmpeg;
mod sender;
