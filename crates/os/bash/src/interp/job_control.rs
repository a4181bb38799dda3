//! Ctrl-Z and `fg`, which move processes between the console's line and a job.
//!
//! Only a console's own shell has job control. Unlike in bash, `fg` and Ctrl-Z change the process
//! group of a job, because the terminal's signals always go to the group of its line.

use posix::{SIGCONT, SIGKILL, User};

use super::*;

/// Kills a job in the foreground when its line is abandoned, like any other program of that line.
struct KillOnDrop(Rc<dyn Kernel>, Option<ProcessGroup>);

impl Drop for KillOnDrop {
    fn drop(&mut self) {
        if let Some(group) = self.1 {
            let _ = self.0.signal_group(group, SIGKILL);
        }
    }
}

impl Shell {
    pub(super) fn next_job_number(&self) -> u32 {
        self.jobs.iter().map(|job| job.number).max().unwrap_or(0) + 1
    }

    /// Continues a job in the foreground, and waits for it.
    pub(crate) async fn resume_in_foreground(&mut self, job: Rc<Job>) -> RunResult {
        self.jobs.retain(|other| other.pid != job.pid);
        let mut guard = KillOnDrop(self.kernel.as_user(User::ROOT), Some(self.group()));
        guard.0.move_group(ProcessGroup::Job(job.pid), self.group());
        let _ = guard.0.signal_group(self.group(), SIGCONT);

        let waited = job.clone();
        let work = Box::pin(async move { waited.wait().await });
        let end = self.wait_or_suspend(work, Some(job.clone())).await;
        guard.1 = None;
        self.finished_jobs.extend(job.end.get().map(|end| (job.pid, end)));
        self.handle_foreground_exit(end).await
    }

    /// Waits for the foreground processes. If Ctrl-Z stops them first, they become a job, or `job`
    /// again, and the result is SIGTSTP.
    pub(super) async fn wait_or_suspend(
        &mut self,
        mut work: Work,
        job: Option<Rc<Job>>,
    ) -> ProcessEnd {
        if self.proc.group() != ProcessGroup::Console {
            return work.await;
        }
        // A builtin ignores Ctrl-Z, so an earlier one does not count.
        self.suspend_request.set(false);
        let waited = std::future::poll_fn(|cx| match work.as_mut().poll(cx) {
            Poll::Pending if self.suspend_request.take() => {
                self.stop_foreground().map_or(Poll::Pending, |pid| Poll::Ready(Err(pid)))
            }
            poll => poll.map(Ok),
        });
        let first_pid = match waited.await {
            Ok(end) => return end,
            Err(pid) => pid,
        };

        let job = job.unwrap_or_else(|| {
            let job = Job::new(self.next_job_number(), first_pid, self.pipeline_text.to_string());
            let done = JobGuard(job.clone());
            self.kernel.executor().spawn(async move { done.0.finish(work.await) });
            job
        });
        self.kernel.move_group(self.group(), ProcessGroup::Job(job.pid));
        job.is_suspended.set(true);
        let text = format!("\n[{}]+  {:<24}{}\n", job.number, "Stopped", job.text);
        self.jobs.push(job);
        // The command's own standard error may be redirected.
        self.kernel.print(true, &posix::decode_lossless(&text));
        ProcessEnd::Signal(SIGTSTP)
    }

    /// Returns the pid of the first process that has stopped, unless all ignore the signal.
    fn stop_foreground(&self) -> Option<u32> {
        // The terminal signals in no user's name.
        let kernel = self.kernel.as_user(User::ROOT);
        let _ = kernel.signal_group(self.group(), SIGTSTP);
        let mut all = kernel.live_processes().into_iter();
        all.find(|proc| proc.group() == self.group() && proc.is_stopped()).map(|proc| proc.pid)
    }
}
