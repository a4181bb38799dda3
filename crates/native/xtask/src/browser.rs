//! A real browser for the end-to-end tests: Debian's Chromium and the driver that belongs to it.
//!
//! Where its headless shell is installed, that is taken: the same engine without the window around it,
//! which starts in a third of the time.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use crate::process::{apt_install, output};

/// Where Debian puts the driver.
pub const DRIVER: &str = "/usr/bin/chromedriver";
/// Where Debian puts the browser, the one to prefer first. The shell's own script in `/usr/bin` stays
/// between driver and browser, so that the browser would go on when the driver ends it.
pub const BROWSERS: [&str; 2] = ["/usr/lib/chromium/chromium-headless-shell", "/usr/bin/chromium"];
/// Names another driver than [`DRIVER`].
pub const DRIVER_VARIABLE: &str = "ETCD_LAB_CHROMEDRIVER";
/// Names another browser than [`BROWSERS`].
pub const BROWSER_VARIABLE: &str = "ETCD_LAB_CHROMIUM";

/// The shell is in Debian's newer releases only.
const PACKAGES: [&str; 3] = ["chromium", "chromium-driver", "chromium-headless-shell"];

/// The driver to start.
pub fn driver() -> PathBuf {
    named(DRIVER_VARIABLE, DRIVER)
}

/// The browser that the driver is to start.
pub fn browser() -> PathBuf {
    let [best, other] = BROWSERS;
    named(BROWSER_VARIABLE, if Path::new(best).is_file() { best } else { other })
}

fn named(variable: &str, default: &str) -> PathBuf {
    std::env::var_os(variable).map_or_else(|| default.into(), PathBuf::from)
}

/// Installs Chromium and its driver where that is allowed.
///
/// # Errors
/// Says what to install by hand.
pub fn ensure() -> Result<()> {
    let present = |path: &Path| path.is_file();
    if !(present(&driver()) && present(&browser())) {
        println!("   installing Chromium and its driver for the end-to-end tests");
        apt_install(&PACKAGES).or_else(|_| apt_install(&PACKAGES[..2])).with_context(|| {
            format!(
                "the browser tests need Chromium and chromedriver of one version; \
                 {BROWSER_VARIABLE} and {DRIVER_VARIABLE} name them elsewhere"
            )
        })?;
    }
    let version = output(std::process::Command::new(driver()).arg("--version"))?;
    println!("   {}", version.trim());
    Ok(())
}
