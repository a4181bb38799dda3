//! The scenes under `lessons/scenes`, compiled.

use std::collections::BTreeMap;
use std::path::Path;

pub(crate) fn scenes() -> Vec<lesson_data::Scene> {
    compiled_scenes().into_iter().map(|scene| scene.scene).collect()
}

pub(crate) fn compiled_scenes() -> Vec<lesson::Scene> {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../lessons/scenes");
    let mut files = BTreeMap::new();
    for entry in std::fs::read_dir(dir).expect("the scenes") {
        let path = entry.expect("a scene").path();
        let name = path.file_name().expect("a name").to_string_lossy();
        files.insert(format!("scenes/{name}"), std::fs::read_to_string(&path).expect("a text"));
    }
    lesson::compile_scenes(&files).expect("good scenes")
}
