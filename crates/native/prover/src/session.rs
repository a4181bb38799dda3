//! A running cluster, with direct access to the files of the machine that has the console.

use std::cell::RefCell;
use std::rc::Rc;

use actor::{Actor, Console, HostInput, HostOutput, HostQuery, HostReply, Prompt};
use anyhow::{Context, Error, Result};
use host::{Host, HostOptions};
use lab::{InProcess, Lab, Micros, SessionOptions};

use crate::fork;

/// The lab's name for the console of its first machine, whatever that machine is called.
pub const CONSOLE: &str = "client";
pub const SECOND_US: Micros = 1_000_000;
/// A cluster that has no leader after this time has failed to start.
pub const LEADER_TIMEOUT_US: Micros = 60 * SECOND_US;
/// The time after the first election by which all members have published their client URLs.
pub const PUBLISH_US: Micros = SECOND_US;

pub struct Session {
    pub cluster: InProcess,
    /// The first machine.
    host: Rc<RefCell<Host>>,
    /// What was done to it besides the inputs, each with the index of the next input.
    preparations: Rc<RefCell<Vec<(usize, Preparation)>>>,
}

enum Preparation {
    Script,
    File { path: String, bytes: Vec<u8> },
}

impl Session {
    /// Starts a cluster and runs it until it has a leader. With `terminal`, its consoles are
    /// interactive: programs read the lines that are entered while they run.
    pub fn boot(options: SessionOptions, terminal: bool) -> Result<Session> {
        let mut session = Session::new(options, terminal)?;
        let preparations = Rc::clone(&session.preparations);
        session.cluster.set_copier(Some(fork::copier(move |original, trial| {
            let Session { cluster: mut copy, host, .. } =
                Session::new(original.lab().options().clone(), terminal).ok()?;
            let prepare = |index| {
                for (_, preparation) in preparations.borrow().iter().filter(|it| it.0 == index) {
                    let mut host = host.borrow_mut();
                    match preparation {
                        Preparation::Script => host.begin_script(drop),
                        Preparation::File { path, bytes } => _ = host.write_file(path, bytes),
                    }
                }
            };
            copy.become_copy_of(original, prepare).then(|| copy.undergo(trial))
        })));
        session.cluster.run_to_first_leader(LEADER_TIMEOUT_US).map_err(Error::msg)?;
        Ok(session)
    }

    fn new(options: SessionOptions, terminal: bool) -> Result<Session> {
        let mut first = None;
        let lab = Lab::from_config(lab::LabConfig::new(options), |options| {
            let host = Rc::new(RefCell::new(Host::new(HostOptions { terminal, ..options })));
            first.get_or_insert_with(|| host.clone());
            Box::new(SharedHost(host))
        });
        Ok(Session {
            cluster: InProcess::new(lab.map_err(Error::msg)?),
            host: first.context("the cluster has no machine")?,
            preparations: Rc::default(),
        })
    }

    /// Like [`Session::boot`], but also waits until the members have published their client URLs.
    pub fn start(options: SessionOptions, terminal: bool) -> Result<Session> {
        let mut session = Session::boot(options, terminal)?;
        let leader_us = session.cluster.lab().first_leader_us().unwrap_or_default();
        session.cluster.run_until(leader_us + PUBLISH_US);
        Ok(session)
    }

    /// As [`Host::begin_script`].
    pub fn begin_script(&self, refuse: impl Fn(String) + 'static) {
        self.record(Preparation::Script);
        self.host.borrow_mut().begin_script(refuse);
    }

    /// Like reading a file, this takes no virtual time and runs no command.
    ///
    /// # Errors
    /// As for [`Host::write_file`].
    pub fn write_file(&self, path: &str, bytes: &[u8]) -> Result<(), &'static str> {
        self.record(Preparation::File { path: path.into(), bytes: bytes.into() });
        self.host.borrow_mut().write_file(path, bytes)
    }

    /// # Errors
    /// As for [`Host::read_file`].
    pub fn read_file(&self, path: &str) -> Result<Vec<u8>, &'static str> {
        self.host.borrow().read_file(path)
    }

    fn record(&self, preparation: Preparation) {
        self.preparations.borrow_mut().push((self.cluster.lab().record().len(), preparation));
    }
}

/// Lets the lab own a console while [`Session`] keeps a handle to the same host.
struct SharedHost(Rc<RefCell<Host>>);

impl Actor for SharedHost {
    type Input = HostInput;
    type Output = HostOutput;

    fn turn(&mut self, now: Micros, inputs: Vec<HostInput>) -> Vec<HostOutput> {
        self.0.borrow_mut().turn(now, inputs)
    }

    fn next_wake(&self) -> Option<Micros> {
        self.0.borrow().next_wake()
    }
}

impl Console for SharedHost {
    fn prompts(&self) -> Vec<Prompt> {
        self.0.borrow().prompts()
    }

    fn services(&self) -> Vec<(String, String)> {
        self.0.borrow().services()
    }

    fn ask(&self, question: HostQuery) -> HostReply {
        self.0.borrow().ask(question)
    }
}
