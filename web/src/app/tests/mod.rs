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
mod timed_lesson;
mod wandering;
mod work;
