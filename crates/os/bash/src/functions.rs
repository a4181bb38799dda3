//! Shell functions, and their export to child shells.
//!
//! As in bash, an exported function is the environment variable `BASH_FUNC_NAME%%`. Its value is the
//! function as it was typed, whereas bash formats it again.

use std::rc::Rc;

use crate::lang::ast::{Command, CommandKind};
use crate::lang::parse;
use crate::shell::Shell;

#[derive(Clone)]
pub(crate) struct Function {
    pub(crate) body: Rc<Command>,
    text: Option<Rc<str>>,
    is_exported: bool,
}

impl Shell {
    /// An exported function stays exported when it is defined again.
    pub(crate) fn define_function(
        &mut self,
        name: &str,
        body: Rc<Command>,
        text: Option<Rc<str>>,
    ) -> Result<(), String> {
        let old = self.functions.insert(name.into(), Function { body, text, is_exported: false });
        self.export_function(name, old.is_some_and(|it| it.is_exported))
    }

    pub(crate) fn export_function(&mut self, name: &str, is_exported: bool) -> Result<(), String> {
        let function =
            self.functions.get_mut(name).ok_or_else(|| format!("{name}: not a function"))?;
        if is_exported && function.text.is_none() {
            return Err(format!(
                "{name}: exporting a function with a here-document: not in this lab"
            ));
        }
        function.is_exported = is_exported;
        Ok(())
    }

    /// The names and values of the environment variables that hold the exported functions.
    pub(crate) fn function_variables(&self) -> impl Iterator<Item = (String, String)> {
        let exported = self.functions.iter().filter(|(_, it)| it.is_exported);
        exported.filter_map(|(name, it)| {
            Some((format!("BASH_FUNC_{name}%%"), format!("() {}", it.text.as_ref()?)))
        })
    }

    /// Turns such a variable into its function. Any command after the definition is never run.
    pub(crate) fn import_function(&mut self, variable: &str) -> Option<()> {
        let name = variable.strip_prefix("BASH_FUNC_")?.strip_suffix("%%")?;
        let list = parse(&format!("f {}", self.var(variable)?)).ok()?;
        let command = list.first()?.and_or.first.commands.first()?;
        let CommandKind::Function { body, text, .. } = command.kind.clone() else { return None };
        self.functions.insert(name.into(), Function { body, text, is_exported: true });
        self.vars.remove(variable).map(drop)
    }
}
