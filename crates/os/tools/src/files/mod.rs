//! Tools that list, create, copy and remove files, and change their metadata.

mod basename;
mod chmod;
mod chown;
mod cp;
mod df;
mod du;
mod find;
mod install;
mod ln;
mod ls;
mod mkdir;
mod mktemp;
mod mv;
mod realpath;
mod rm;
mod stat;
mod touch;
mod truncate;

use crate::{Tool, tool};

pub(crate) static TOOLS: &[Tool] = &[
    tool!(["basename"], basename::basename, basename::BASENAME),
    tool!(["chgrp"], chown::chown, chown::CHOWN),
    tool!(["chmod"], chmod::chmod, chmod::CHMOD),
    tool!(["chown"], chown::chown, chown::CHOWN),
    tool!(["cp"], cp::cp, cp::CP),
    tool!(["df"], df::df, df::DF),
    tool!(["dirname"], basename::basename, basename::DIRNAME),
    tool!(["du"], du::du, du::DU),
    // Its arguments are an expression.
    tool!(["find"], find::find, own find::UNSUPPORTED),
    tool!(["install"], install::install, install::INSTALL),
    tool!(["ln"], ln::ln, ln::LN),
    tool!(["ls"], ls::ls, ls::LS),
    tool!(["mkdir"], mkdir::mkdir, mkdir::MKDIR),
    tool!(["mktemp"], mktemp::mktemp, mktemp::MKTEMP),
    tool!(["mv"], mv::mv, mv::MV),
    tool!(["readlink"], realpath::realpath, realpath::READLINK),
    tool!(["realpath"], realpath::realpath, realpath::REALPATH),
    tool!(["rm"], rm::rm, rm::RM),
    tool!(["rmdir"], mkdir::rmdir, mkdir::RMDIR),
    tool!(["stat"], stat::stat, stat::STAT),
    tool!(["sync"], df::sync, df::SYNC),
    tool!(["touch"], touch::touch, touch::TOUCH),
    tool!(["truncate"], truncate::truncate, truncate::TRUNCATE),
];
