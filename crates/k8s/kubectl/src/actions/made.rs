//! `run`, `expose` and `autoscale`: generate objects from flags, the last two for an existing
//! object.

use apimachinery::Value;

use super::change::find;
use crate::client::{Request, Resource, query};
use crate::commands::create::save_config;
use crate::context::{Context, DryRun};
use crate::failure::Outcome;
use crate::files::OfProcess;
use crate::generate::{GeneratorArgs, RUN, autoscale as scaler, expose as service};
use crate::output::Printer;
use crate::requested::{MISSING, Target};

/// Calls a generator with the command line's arguments and flags.
async fn make<T>(
    context: &Context,
    make: impl FnOnce(&GeneratorArgs<'_>) -> Result<T, String>,
) -> Outcome<T> {
    let (namespace, is_explicit) = context.namespace()?;
    let files = OfProcess(&context.process);
    let asked = GeneratorArgs {
        words: &context.words,
        dashed: &context.dashed,
        flags: &context.flags,
        files: &files,
        // The context's default namespace is not written into the manifest.
        namespace: is_explicit.then_some(&namespace),
    };
    Ok(make(&asked)?)
}

/// Creates the object, unless this is a client dry run, and prints it.
async fn add(context: &Context, mut object: Value, printer: &Printer, dry_run: DryRun) -> Outcome {
    context.record(&mut object);
    if dry_run != DryRun::Client {
        if context.flags.bool("save-config") {
            save_config(&mut object);
        }
        let resource = Resource::known(&object);
        let (namespace, _) = context.namespace()?;
        let query = query(&[
            ("dryRun", if dry_run == DryRun::Server { "All" } else { "" }),
            ("fieldManager", context.flags.text("field-manager")),
        ]);
        let path = format!("{}{query}", resource.path(&namespace));
        let request = Request::with("POST", path, &object).about(resource.full_name());
        object = context.client().await?.object(request).await?;
    }
    printer.print(context, &object).await
}

pub(super) async fn run(context: &Context) -> Outcome {
    let objects = make(context, |asked| (RUN.make)(asked)).await?;
    let dry_run = context.dry_run().await?;
    let printer = Printer::new(context, &format!("created{}", dry_run.suffix())).await?.typed();
    for object in objects {
        add(context, object, &printer, dry_run).await?;
    }
    Ok(())
}

/// The objects that the arguments name, ignoring `--selector`.
async fn named(context: &Context) -> Outcome<Vec<Target>> {
    let client = context.client().await?;
    let (namespace, _) = context.namespace()?;
    let pairs: Vec<(&str, &str)> = match &context.words[..] {
        [kind, names @ ..] if !kind.contains('/') => {
            names.iter().map(|name| (&kind[..], &name[..])).collect()
        }
        words => words.iter().filter_map(|word| word.split_once('/')).collect(),
    };
    let mut targets = Vec::new();
    for (kind, name) in pairs {
        let resource = client.resource(context, kind).await?;
        let (namespace, name) = (namespace.clone(), name.to_string());
        let mut target = Target { resource, namespace, name, ..Target::default() };
        target.object = client.object(target.get()).await?;
        targets.push(target);
    }
    match targets.is_empty() {
        true => Err(MISSING.into()),
        false => Ok(targets),
    }
}

pub(super) async fn expose(context: &Context) -> Outcome {
    let dry_run = context.dry_run().await?;
    let printer = Printer::new(context, &format!("exposed{}", dry_run.suffix())).await?.typed();
    let targets = match context.flags.text("selector") {
        "" => find(context, &context.words).await?,
        // Here `--selector` is the new service's selector and does not filter objects.
        _ => named(context).await?,
    };
    for target in targets {
        let service = make(context, |asked| service::service(&target.object, asked)).await?;
        add(context, service, &printer, dry_run).await?;
    }
    Ok(())
}

pub(super) async fn autoscale(context: &Context) -> Outcome {
    make(context, scaler::check).await?;
    if context.flags.changed("cpu-percent") {
        let hint = "Use --cpu with percentage or resource quantity format (e.g., '70%' for utilization or '500m' \
                    for milliCPU).";
        context.err(format!("Flag --cpu-percent has been deprecated, {hint}\n")).await?;
    }
    let dry_run = context.dry_run().await?;
    let done = if dry_run == DryRun::Client { "created" } else { "autoscaled" };
    let printer = Printer::new(context, &format!("{done}{}", dry_run.suffix())).await?.typed();
    for target in find(context, &context.words).await? {
        let scaler =
            make(context, |asked| scaler::autoscaler(&target.object, &target.resource.name, asked));
        add(context, scaler.await?, &printer, dry_run).await?;
    }
    Ok(())
}
