//! Tools that read and transform streams: filters, searches, checksums and archives.

pub(crate) mod archive;
mod awk;
mod base64;
mod cat;
mod cmp;
mod column;
mod comm;
mod cut;
mod dd;
mod diff;
mod envsubst;
mod expr;
mod fold;
mod grep;
mod head;
mod head_tail;
mod input;
mod jq;
mod json_tool;
mod nl;
mod od;
mod paste;
mod perl_regex;
mod rev;
mod sed;
mod seq;
mod sha256sum;
mod sort;
mod split;
mod strings;
mod tac;
mod tail;
mod tee;
mod tr;
mod uniq;
mod wc;
mod xargs;
mod xxd;
mod yes;
mod yq;

use crate::{Tool, tool};

pub(crate) static TOOLS: &[Tool] = &[
    tool!(["awk", "mawk", "gawk"], awk::awk, awk::AWK),
    tool!(["base64"], base64::base64, base64::BASE64),
    tool!(["cat"], cat::cat, cat::CAT),
    tool!(["cmp"], cmp::cmp, cmp::CMP),
    tool!(["column"], column::column, column::COLUMN),
    tool!(["comm"], comm::comm, comm::COMM),
    tool!(["cut"], cut::cut, cut::CUT),
    tool!(["dd"], dd::dd, dd::DD),
    tool!(["diff"], diff::diff, diff::DIFF),
    tool!(["egrep", "fgrep", "grep"], grep::grep, grep::GREP),
    tool!(["envsubst"], envsubst::envsubst, envsubst::ENVSUBST),
    tool!(["expand"], fold::expand, fold::EXPAND),
    tool!(["expr"], expr::expr, expr::EXPR),
    tool!(["fold"], fold::fold, fold::FOLD),
    tool!(["gunzip", "gzip", "zcat"], archive::gzip::gzip, archive::gzip::GZIP),
    tool!(["head"], head::head, head::HEAD),
    tool!(["hexdump"], xxd::xxd, xxd::HEXDUMP),
    tool!(["join"], comm::join, comm::JOIN),
    tool!(["jq"], jq::jq, jq::JQ),
    // Only `-m json.tool`, whose options follow.
    tool!(["python3"], json_tool::python3, own & []),
    // The console has scrollback, so there is no paging.
    tool!(["less", "more"], cat::cat, cat::LESS),
    tool!(["nl"], nl::nl, nl::NL),
    tool!(["od"], od::od, od::OD),
    tool!(["paste"], paste::paste, paste::PASTE),
    tool!(["rev"], rev::rev, rev::REV),
    tool!(["sed"], sed::sed, sed::SED),
    tool!(["seq"], seq::seq, seq::SEQ),
    tool!(
        ["sha1sum", "sha256sum", "sha512sum", "md5sum"],
        sha256sum::sha256sum,
        sha256sum::SHA256SUM
    ),
    tool!(["sort"], sort::sort, sort::SORT),
    tool!(["split"], split::split, split::SPLIT),
    tool!(["strings"], strings::strings, strings::STRINGS),
    tool!(["tac"], tac::tac, tac::TAC),
    tool!(["tail"], tail::tail, tail::TAIL),
    tool!(["tar"], archive::tar, archive::TAR),
    tool!(["tee"], tee::tee, tee::TEE),
    tool!(["tr"], tr::tr, tr::TR),
    tool!(["uniq"], uniq::uniq, uniq::UNIQ),
    tool!(["wc"], wc::wc, wc::WC),
    tool!(["xargs"], xargs::xargs, xargs::XARGS),
    tool!(["xxd"], xxd::xxd, xxd::XXD),
    tool!(["yes"], yes::yes, yes::YES),
    // Its flags are Go's, and another program of the same name has different ones.
    tool!(["yq"], yq::yq, own & []),
];
