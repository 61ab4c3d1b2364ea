//! Runs a real service as a child process.

use std::{
    ffi::OsString,
    fs::{self, File, OpenOptions},
    os::unix::process::ExitStatusExt as _,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    sync::atomic::{AtomicBool, Ordering},
    time::{Duration, Instant},
};

use rustix::process::{Pid, Signal, kill_process};

/// Number of log lines that are shown when a test fails.
const LOG_TAIL_LINES: usize = 40;
/// Interval for checking if a child has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Returns the directory with the programs of this build, such as `target/debug`.
pub fn programs_dir() -> PathBuf {
    let this = std::env::current_exe().unwrap();
    // Cargo keeps tests in subdirectories, whose layout changes between its versions.
    let locked = this.ancestors().find(|dir| dir.join(".cargo-lock").exists());
    locked.or(this.parent()).unwrap().to_owned()
}

/// A command that can be started several times.
#[derive(Debug, Clone)]
pub struct Program {
    path: PathBuf,
    args: Vec<OsString>,
    env: Vec<(OsString, OsString)>,
    log: PathBuf,
}

impl Program {
    /// Our own binary `name` from the same build as the test. Its output is appended to the file `log`.
    ///
    /// # Panics
    ///
    /// If the binary does not exist. Cargo builds a package's own binaries for its tests, but not those of
    /// other packages.
    pub fn ours(name: &str, log: impl Into<PathBuf>) -> Self {
        let path = programs_dir().join(name);
        assert!(path.is_file(), "{} is not built: run `cargo build --bin {name}` first", path.display());
        Self::at(path, log)
    }

    /// Returns true if the program's file has this text, such as the name of a variable.
    pub fn contains(&self, text: &str) -> bool {
        Command::new("grep").env("LC_ALL", "C").args(["-qF", text]).arg(&self.path).status().unwrap().success()
    }

    /// Runs another file instead, such as a copy of the program.
    #[must_use]
    pub fn moved_to(self, path: impl Into<PathBuf>) -> Self {
        Self { path: path.into(), ..self }
    }

    /// Any program, given by its path or by a name in `PATH`.
    pub fn at(path: impl Into<PathBuf>, log: impl Into<PathBuf>) -> Self {
        Self { path: path.into(), args: Vec::new(), env: Vec::new(), log: log.into() }
    }

    /// Adds an argument.
    #[must_use]
    pub fn arg(mut self, arg: impl Into<OsString>) -> Self {
        self.args.push(arg.into());
        self
    }

    /// Adds arguments.
    #[must_use]
    pub fn args<T: Into<OsString>>(mut self, args: impl IntoIterator<Item = T>) -> Self {
        self.args.extend(args.into_iter().map(Into::into));
        self
    }

    /// Sets an environment variable. The test's own variables that begin with `TRITON_` are not passed on.
    #[must_use]
    pub fn env(mut self, name: impl Into<OsString>, value: impl Into<OsString>) -> Self {
        self.env.push((name.into(), value.into()));
        self
    }

    /// Undoes [`Self::env`].
    #[must_use]
    pub fn without_env(mut self, name: &str) -> Self {
        self.env.retain(|(known, _)| known != name);
        self
    }

    /// Runs this program under another one, such as `strace`.
    #[must_use]
    pub fn under<T: Into<OsString>>(mut self, wrapper: &str, wrapper_args: impl IntoIterator<Item = T>) -> Self {
        let mut args: Vec<OsString> = wrapper_args.into_iter().map(Into::into).collect();
        args.push(std::mem::replace(&mut self.path, wrapper.into()).into());
        args.append(&mut self.args);
        self.args = args;
        self
    }

    /// Starts the program.
    pub fn start(self) -> Process {
        let child = self.spawn();
        Process { program: self, child, is_running: AtomicBool::new(true) }
    }

    /// Runs the program to its end. Useful for programs that are expected to fail.
    pub fn run(self, deadline: Duration) -> (ExitStatus, String) {
        let mut process = self.start();
        let status = process.wait(deadline);
        (status, process.log())
    }

    fn spawn(&self) -> Child {
        let log = open_log(&self.log);
        let mut command = Command::new(&self.path);
        for (name, _) in std::env::vars_os() {
            let text = name.to_string_lossy();
            if text.starts_with("TRITON_") && !text.starts_with("TRITON_TEST_") {
                command.env_remove(&name);
            }
        }
        command
            // No test may download a speech model by accident. Arguments of a test take precedence.
            .env("TRITON_SPEECH_MODEL", "off")
            .env("TRITON_SLIDES", "off")
            .args(&self.args)
            .envs(self.env.iter().map(|(name, value)| (name, value)))
            .stdin(Stdio::null())
            .stderr(log.try_clone().unwrap())
            .stdout(log)
            .spawn()
            .unwrap_or_else(|error| panic!("cannot start {}: {error}", self.path.display()))
    }
}

fn open_log(path: &Path) -> File {
    OpenOptions::new().create(true).append(true).open(path).unwrap()
}

/// A child process that is killed when dropped. If the test panics, the end of the log is printed.
#[derive(Debug)]
pub struct Process {
    program: Program,
    child: Child,
    is_running: AtomicBool,
}

impl Process {
    /// Its process id.
    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// Returns true unless the test has killed, terminated or suspended the process.
    pub fn is_running(&self) -> bool {
        self.is_running.load(Ordering::Relaxed)
    }

    /// Returns true if the process has ended for any reason.
    pub fn has_ended(&mut self) -> bool {
        self.child.try_wait().unwrap().is_some()
    }

    /// Returns true if the process has aborted itself (SIGABRT).
    pub fn has_aborted(&mut self) -> bool {
        self.child.try_wait().unwrap().is_some_and(|status| status.signal() == Some(Signal::ABORT.as_raw()))
    }

    /// Kills the process (SIGKILL) and waits for its end. For the process, this is like a power failure.
    pub fn kill(&mut self) {
        self.is_running.store(false, Ordering::Relaxed);
        // The process may have ended by itself.
        if self.child.try_wait().unwrap().is_none() {
            self.child.kill().unwrap();
            self.child.wait().unwrap();
        }
    }

    /// Terminates the process (SIGTERM) and waits for its end.
    pub fn terminate(&mut self, deadline: Duration) -> ExitStatus {
        self.ask_to_stop();
        self.wait(deadline)
    }

    /// Sends SIGTERM without waiting.
    pub fn ask_to_stop(&self) {
        self.is_running.store(false, Ordering::Relaxed);
        self.signal(Signal::TERM);
    }

    /// Suspends the process (SIGSTOP). It answers nothing, but its connections stay open.
    pub fn suspend(&self) {
        self.is_running.store(false, Ordering::Relaxed);
        self.signal(Signal::STOP);
    }

    /// Resumes the process (SIGCONT).
    pub fn resume(&self) {
        self.signal(Signal::CONT);
        self.is_running.store(true, Ordering::Relaxed);
    }

    fn signal(&self, signal: Signal) {
        let pid = Pid::from_raw(i32::try_from(self.child.id()).unwrap()).unwrap();
        kill_process(pid, signal).unwrap();
    }

    /// Restarts the process with the same arguments. Kills it first if it is still running.
    pub fn restart(&mut self) {
        self.kill();
        self.child = self.program.spawn();
        self.is_running.store(true, Ordering::Relaxed);
    }

    /// Adds arguments for the next start.
    pub fn add_args<T: Into<OsString>>(&mut self, args: impl IntoIterator<Item = T>) {
        self.program.args.extend(args.into_iter().map(Into::into));
    }

    /// Restarts the process with one more argument.
    pub fn restart_with(&mut self, arg: impl Into<OsString>) {
        self.program.args.push(arg.into());
        self.restart();
    }

    /// Waits until the process ends by itself.
    ///
    /// # Panics
    ///
    /// If it does not end within `deadline`.
    pub fn wait(&mut self, deadline: Duration) -> ExitStatus {
        let began = Instant::now();
        loop {
            if let Some(status) = self.child.try_wait().unwrap() {
                return status;
            }
            assert!(began.elapsed() < deadline, "{} is still running", self.program.path.display());
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    /// Waits until `url` answers with status 200.
    ///
    /// # Panics
    ///
    /// If it does not within `deadline`, or if the process ends first.
    pub async fn wait_ready(&mut self, url: &str, deadline: Duration) {
        let http = reqwest::Client::builder().no_proxy().timeout(Duration::from_secs(2)).build().unwrap();
        let began = Instant::now();
        while !http.get(url).send().await.is_ok_and(|response| response.status().is_success()) {
            if let Some(status) = self.child.try_wait().unwrap() {
                panic!("{} ended with {status} before it was ready", self.program.path.display());
            }
            assert!(began.elapsed() < deadline, "{url} is not ready");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The output so far.
    pub fn log(&self) -> String {
        fs::read_to_string(&self.program.log).unwrap_or_default()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
        if std::thread::panicking() {
            let log = self.log();
            let lines: Vec<_> = log.lines().collect();
            let tail = lines.get(lines.len().saturating_sub(LOG_TAIL_LINES)..).unwrap_or_default();
            #[expect(clippy::print_stderr, reason = "shown by the test harness")]
            {
                eprintln!("--- {} ---\n{}\n---", self.program.log.display(), tail.join("\n"));
            }
        }
    }
}
