//! The simulated lab in real time behind real ports, with the page attached.
