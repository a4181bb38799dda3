//! What a real control plane has said and written, command by command, beside what this one says and writes: the
//! recordings under `tests/data/golden`, each as a whole.

mod keys;
mod normalisation;
mod transcripts;
mod written;
