//! Tests of the activities' rules, without a browser.

mod demonstration;
mod drills;
mod exam_wandering;
mod lessons;
mod outcomes;
mod page;
mod presenting;
mod puzzles;
mod sequence;
mod story;
mod wandering;
mod work;
