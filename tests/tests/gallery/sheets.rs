//! Contact sheets: the gallery's screenshots side by side, each with its name and its faults.

use std::path::Path;

use etcd_lab_tests::browser::LabPage;
use serde_json::json;

use super::Exhibit;

/// Phones and larger windows are on separate sheets: a name, the columns and the rows.
const KINDS: [(&str, usize, usize); 2] = [("phone", 7, 2), ("large", 3, 3)];
const SHEET_PX: (u32, u32) = (2000, 1340);

const DRAW: &str = "(async ([columns, rows, exhibits]) => {
    document.body.style = `margin: 0; height: 100vh; display: grid; gap: 6px; font: 12px sans-serif;
        grid: repeat(${rows}, minmax(0, 1fr)) / repeat(${columns}, minmax(0, 1fr)); background: #999`;
    document.body.replaceChildren();
    for (const [png, name, faults] of exhibits) {
        const cell = document.body.appendChild(document.createElement('div'));
        const image = Object.assign(new Image(), { src: `data:image/png;base64,${png}` });
        cell.style = `overflow: hidden; background: ${faults.length ? '#fdd' : '#fff'}`;
        image.style.width = '100%';
        cell.append(name, image, faults.join('; '));
        await image.decode();
    }
    return true;
})(args)";

/// Replaces the contents of `dir` with the screenshots and their sheets.
pub(super) fn write(lab: &LabPage, dir: &Path, exhibits: &[Exhibit]) {
    let _ = std::fs::remove_dir_all(dir);
    std::fs::create_dir_all(dir).expect("a writable directory");
    for Exhibit { name, png_base64, .. } in exhibits {
        let png = golang::base64::decode_padded(png_base64).expect("base64");
        std::fs::write(dir.join(name.replace(' ', "_") + ".png"), png).expect("a file");
    }

    lab.call_cdp("Page.navigate", json!({"url": "about:blank"}));
    lab.resize(SHEET_PX.0, SHEET_PX.1);
    let (phones, others): (Vec<_>, Vec<_>) = exhibits.iter().partition(|it| it.is_on_phone);
    for ((kind, columns, rows), mut exhibits) in KINDS.into_iter().zip([phones, others]) {
        exhibits.sort_by_key(|it| it.order);
        for (number, sheet) in (1..).zip(exhibits.chunks(columns * rows)) {
            let cells = sheet.iter().map(|it| json!([it.png_base64, it.name, it.faults]));
            lab.await_promise(DRAW, vec![json!(columns), json!(rows), cells.collect()]);
            lab.screenshot(&dir.join(format!("sheet-{kind}-{number}.png")));
        }
    }
    println!("The screenshots and contact sheets are in {}.", dir.display());
}
