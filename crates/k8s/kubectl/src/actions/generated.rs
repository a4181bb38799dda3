//! `run`, `expose` and `autoscale`: generate objects from flags, the last two for an existing
//! object.

use apimachinery::Value;

use super::change::find_targets;
use crate::client::{Request, Resource, encode_query};
use crate::commands::create::save_config;
use crate::context::{Context, DryRun};
use crate::failure::Outcome;
use crate::files::ProcessFiles;
use crate::generate::{GeneratorArgs, RUN, autoscale as scaler, expose as service};
use crate::output::Printer;
use crate::targets::{MISSING, Target};

/// Calls a generator with the command line's arguments and flags.
async fn call_generator<T>(
    context: &Context,
    make: impl FnOnce(&GeneratorArgs<'_>) -> Result<T, String>,
) -> Outcome<T> {
    let (namespace, is_explicit) = context.namespace()?;
    let files = ProcessFiles(&context.process);
    let args = GeneratorArgs {
        positional: &context.args,
        trailing: &context.trailing_args,
        flags: &context.flags,
        files: &files,
        // The context's default namespace is not written into the manifest.
        namespace: is_explicit.then_some(&namespace),
    };
    Ok(make(&args)?)
}

/// Creates the object, unless this is a client dry run, and prints it.
async fn create_and_print(
    context: &Context,
    mut object: Value,
    printer: &Printer,
    dry_run: DryRun,
) -> Outcome {
    context.record_change_cause(&mut object);
    if dry_run != DryRun::Client {
        if context.flags.bool("save-config") {
            save_config(&mut object);
        }
        let resource = Resource::from_builtin(&object);
        let (namespace, _) = context.namespace()?;
        let query = encode_query(&[
            ("dryRun", if dry_run == DryRun::Server { "All" } else { "" }),
            ("fieldManager", context.flags.text("field-manager")),
        ]);
        let path = format!("{}{query}", resource.path(&namespace));
        let request = Request::with_body("POST", path, &object).with_subject(resource.full_name());
        object = context.client().await?.fetch_object(request).await?;
    }
    printer.print(context, &object).await
}

pub(super) async fn run(context: &Context) -> Outcome {
    let objects = call_generator(context, |args| (RUN.generate)(args)).await?;
    let dry_run = context.dry_run().await?;
    let printer =
        Printer::new(context, &format!("created{}", dry_run.suffix())).await?.with_struct_order();
    for object in objects {
        create_and_print(context, object, &printer, dry_run).await?;
    }
    Ok(())
}

/// The objects that the arguments name, ignoring `--selector`.
async fn named_targets(context: &Context) -> Outcome<Vec<Target>> {
    let client = context.client().await?;
    let (namespace, _) = context.namespace()?;
    let pairs: Vec<(&str, &str)> = match &context.args[..] {
        [kind, names @ ..] if !kind.contains('/') => {
            names.iter().map(|name| (&kind[..], &name[..])).collect()
        }
        words => words.iter().filter_map(|word| word.split_once('/')).collect(),
    };
    let mut targets = Vec::new();
    for (kind, name) in pairs {
        let resource = client.resource_by_name(context, kind).await?;
        let namespace = namespace.clone();
        let name = name.to_string();
        let mut target = Target { resource, namespace, name, ..Target::default() };
        target.object = client.fetch_object(target.get_request()).await?;
        targets.push(target);
    }
    if targets.is_empty() { Err(MISSING.into()) } else { Ok(targets) }
}

pub(super) async fn expose(context: &Context) -> Outcome {
    let dry_run = context.dry_run().await?;
    let printer =
        Printer::new(context, &format!("exposed{}", dry_run.suffix())).await?.with_struct_order();
    let targets = match context.flags.text("selector") {
        "" => find_targets(context, &context.args).await?,
        // Here `--selector` is the new service's selector and does not filter objects.
        _ => named_targets(context).await?,
    };
    for target in targets {
        let service =
            call_generator(context, |args| service::service(&target.object, args)).await?;
        create_and_print(context, service, &printer, dry_run).await?;
    }
    Ok(())
}

pub(super) async fn autoscale(context: &Context) -> Outcome {
    call_generator(context, scaler::check_flags).await?;
    if context.flags.changed("cpu-percent") {
        let hint = "Use --cpu with percentage or resource quantity format (e.g., '70%' for utilization or '500m' \
                    for milliCPU).";
        context.eprint(format!("Flag --cpu-percent has been deprecated, {hint}\n")).await?;
    }
    let dry_run = context.dry_run().await?;
    let done = if dry_run == DryRun::Client { "created" } else { "autoscaled" };
    let printer =
        Printer::new(context, &format!("{done}{}", dry_run.suffix())).await?.with_struct_order();
    for target in find_targets(context, &context.args).await? {
        let scaler = call_generator(context, |args| {
            scaler::autoscaler(&target.object, &target.resource.name, args)
        });
        create_and_print(context, scaler.await?, &printer, dry_run).await?;
    }
    Ok(())
}
