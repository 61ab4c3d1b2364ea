//! The binary of `tritonctl`. It adds the commit, because a new commit would otherwise recompile the library.

fn main() -> std::process::ExitCode {
    admin_cli::run(triton_version::version!())
}
