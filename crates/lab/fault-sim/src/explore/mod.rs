//! Plays random schedules in manual mode, and shrinks one that violates a property.

mod generate;

use board::{Command, Property, Rule, session_log};
use lab::SessionOptions;
use lab::manual::Game;

pub use generate::play;

/// A cluster and the commands that are played on it.
#[derive(Clone)]
pub struct Schedule {
    pub options: SessionOptions,
    rules_off: Vec<Rule>,
    pub commands: Vec<Command>,
}

impl Schedule {
    pub fn settings(&self) -> impl Iterator<Item = Command> {
        self.rules_off.iter().map(|rule| Command::Rule { rule: *rule, is_on: false })
    }

    /// The position before the first command.
    pub fn start(&self) -> Game {
        let log = session_log(self.options.clone(), self.settings().map(|it| it.to_input()));
        Game::new(&log).expect("a new cluster accepts the settings")
    }

    /// The possible ones of `commands` up to the violation of `property`, if they violate it.
    fn replay<'c>(
        &self,
        commands: impl Iterator<Item = &'c Command>,
        property: Property,
    ) -> Option<Vec<Command>> {
        let mut game = self.start();
        let mut played = Vec::new();
        for command in commands {
            if game.play(command).is_ok() {
                played.push(command.clone());
                if game.lab().world().position().violations().any(|(it, _)| it == property) {
                    return Some(played);
                }
            }
        }
        None
    }

    /// Removes ever shorter runs of commands, until no single command can be removed.
    pub fn shrink(&mut self, property: Property) {
        let mut length = self.commands.len() / 2;
        while length > 0 {
            let count = self.commands.len();
            let without = |start: usize| {
                let kept =
                    self.commands[..start].iter().chain(self.commands.iter().skip(start + length));
                self.replay(kept, property)
            };
            match (0..count).find_map(without) {
                Some(shorter) => self.commands = shorter,
                None if length > 4 => length /= 2,
                None => length -= 1,
            }
        }
    }
}
