//! The phases that wait for the new API server and create the cluster's initial objects.

use apimachinery::{ResourceExt, Value, yaml};
use serde_json::json;
use sha2::{Digest, Sha256};

use super::Init;
use crate::api::{Client, object_path, poll};
use crate::config::{Config, format_taint};
use crate::context::{ADMIN_KUBECONFIG, Context, KUBERNETES_DIR, MANIFESTS_DIR};
use crate::failure::{Outcome, WrapErr};
use crate::objects::{self, add_checksum, config_map, rbac_objects};
use crate::{copy_certs, dry_run, kubeconfig, wait};

const LABELS: [&str; 2] = [
    "node-role.kubernetes.io/control-plane",
    "node.kubernetes.io/exclude-from-external-load-balancers",
];

/// A client for the admin. Creates the admin's ClusterRoleBinding, as the super-admin if necessary.
async fn admin_client(init: &Init) -> Outcome<Client> {
    let context = &init.context;
    if init.is_dry_run() {
        return Ok(Client::offline_dry_run(context));
    }
    let admin = Client::from_file(context, &init.admin_kubeconfig())?;
    if init.admin_kubeconfig() != ADMIN_KUBECONFIG {
        return Ok(admin);
    }
    let error_prefix = "could not bootstrap the admin user in file admin.conf";
    let binding = &rbac_objects("kubeadm:cluster-admins")[0];
    let place = object_path("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "", "");
    let attempt = async || -> Outcome<bool> {
        match admin.create(&place, binding).await {
            Ok(_) => Ok(true),
            Err(status) if status.reason == "AlreadyExists" => Ok(true),
            Err(status) if status.reason == "Forbidden" => Ok(false),
            Err(status) => Err(status.into()),
        }
    };
    let may = poll(context, init.config.timeout_us("kubernetesAPICall"), attempt).await;
    if !may.wrap_err("unable to create ClusterRoleBinding").wrap_err(error_prefix)? {
        let all_powerful =
            Client::from_file(context, &format!("{KUBERNETES_DIR}/super-admin.conf"))?;
        all_powerful.create_or_update(binding).await.wrap_err(error_prefix)?;
    }
    Ok(admin)
}

async fn create_or_update_all(admin: &Client, objects: &[Value]) -> Outcome {
    for object in objects {
        admin.create_or_update(object).await?;
    }
    Ok(())
}

pub(super) async fn wait_for_control_plane(init: &Init) -> Outcome {
    if let Some(dir) = &init.dry_run_dir {
        dry_run::print_files(&init.context, dir, true).await?;
        let text = format!(
            "[wait-control-plane] Waiting for the kubelet to boot up the control plane as static \
             Pods from directory \"{dir}\"\n\
             [dryrun] Would make sure the kubelet returns 'ok' at {}",
            wait::kubelet_url(&init.config)
        );
        return Ok(init.context.print_line(text).await?);
    }
    let admin = admin_client(init).await.wrap_err("cannot obtain client without bootstrap")?;
    let text = format!(
        "[wait-control-plane] Waiting for the kubelet to boot up the control plane as static Pods \
         from directory \"{MANIFESTS_DIR}\""
    );
    init.context.print_line(text).await?;
    let kubelet = wait::for_kubelet(&init.context, &init.config).await;
    kubelet.wrap_err("failed while waiting for the kubelet to start")?;
    let all = wait::for_control_plane(&init.context, &init.config, &admin).await;
    all.wrap_err("failed while waiting for the control plane to start")
}

pub(super) async fn upload_kubeadm_config(init: &Init) -> Outcome {
    let admin = admin_client(init).await?;
    let text = "[upload-config] Storing the configuration used in ConfigMap \"kubeadm-config\" in \
                the \"kube-system\" Namespace";
    init.context.print_line(text).await?;
    let error_prefix = "error uploading the kubeadm ClusterConfiguration";
    let yaml = init.config.cluster_yaml();
    let map = config_map("kube-system", "kubeadm-config", "ClusterConfiguration", &yaml);
    admin.create_or_update(&map).await.wrap_err(error_prefix)?;
    create_or_update_all(&admin, &rbac_objects("kubeadm:nodes-kubeadm-config"))
        .await
        .wrap_err(error_prefix)
}

pub(super) async fn upload_kubelet_config(init: &Init) -> Outcome {
    let admin = admin_client(init).await?;
    let text = "[kubelet] Creating a ConfigMap \"kubelet-config\" in namespace kube-system with \
                the configuration for the kubelets in the cluster";
    init.context.print_line(text).await?;
    let error_prefix = "error creating kubelet configuration ConfigMap";
    let text = yaml::write(&init.config.kubelet);
    let mut map = config_map("kube-system", "kubelet-config", "kubelet", &text);
    if !init.config.has_custom_kubelet {
        add_checksum(&mut map);
    }
    admin.create_or_update(&map).await.wrap_err(error_prefix)?;
    create_or_update_all(&admin, &rbac_objects("kubeadm:kubelet-config"))
        .await
        .wrap_err(error_prefix)
}

pub(super) async fn upload_certificates(init: &Init) -> Outcome {
    let context = &init.context;
    if !context.flags.bool("upload-certs") {
        let text = "[upload-certs] Skipping phase. Please see --upload-certs";
        return Ok(context.print_line(text).await?);
    }
    let admin = admin_client(init).await?;
    if init.certificate_key.borrow().is_empty() {
        init.certificate_key.replace(copy_certs::new_key(context));
    }
    let key = init.certificate_key.borrow().clone();
    let done = copy_certs::upload(context, &init.config_with_cert_dir(), &admin, &key).await;
    done.wrap_err("error uploading certs")?;
    if !context.flags.bool("skip-certificate-key-print") {
        context.print_line(format!("[upload-certs] Using certificate key:\n{key}")).await?;
    }
    Ok(())
}

/// Labels and taints a node as one of the control plane.
pub(crate) async fn mark_control_plane(
    context: &Context,
    config: &Config,
    admin: &Client,
) -> Outcome {
    let node = config.node_name();
    let labels = LABELS.join(" ");
    let marking =
        format!("[mark-control-plane] Marking the node {node} as control-plane by adding the");
    context.print_line(format!("{marking} labels: [{labels}]")).await?;
    let wanted = config.init["nodeRegistration"]["taints"].as_array().cloned();
    let mut taints = wanted.unwrap_or_default();
    if !taints.is_empty() {
        let texts: Vec<String> = taints.iter().map(format_taint).collect();
        context.print_line(format!("{marking} taints [{}]", texts.join(" "))).await?;
    }
    let place = object_path("v1", "Node", "", &node);
    // The kubelet may not have registered it yet.
    let find = async || -> Outcome<Value> { Ok(admin.get(&place).await?) };
    let existing = poll(context, config.timeout_us("kubernetesAPICall"), find).await;
    let existing = existing.wrap_err(&format!("error patching Node \"{node}\""))?;
    let old = existing["spec"]["taints"].items().iter();
    let more: Vec<Value> = old.filter(|taint| !taints.contains(taint)).cloned().collect();
    taints.extend(more);
    let labels: serde_json::Map<String, Value> =
        LABELS.iter().map(|label| (label.to_string(), "".into())).collect();
    let patch = json!({ "metadata": { "labels": labels }, "spec": { "taints": taints } });
    let patched = admin.merge_patch(&place, &patch).await;
    patched.wrap_err(&format!("error patching Node \"{node}\""))?;
    Ok(())
}

pub(super) async fn run_mark_control_plane(init: &Init) -> Outcome {
    let admin = admin_client(init).await?;
    mark_control_plane(&init.context, &init.config, &admin).await
}

pub(super) async fn create_bootstrap_tokens(init: &Init) -> Outcome {
    let context = &init.context;
    let admin = admin_client(init).await?;
    let tokens = init.config.tokens();
    if !context.flags.bool("skip-token-print") {
        let text = match &tokens[..] {
            [one] => format!("[bootstrap-token] Using token: {one}"),
            all => format!("[bootstrap-token] Using tokens: [{}]", all.join(" ")),
        };
        context.print_line(text).await?;
    }
    context
        .print_line(
            "[bootstrap-token] Configuring bootstrap tokens, cluster-info ConfigMap, RBAC Roles",
        )
        .await?;
    let all = init.config.init["bootstrapTokens"].items().iter();
    for token in all {
        let secret = objects::token_secret(token, context.now_s());
        if init.is_dry_run() {
            // Upstream reads it first, which is only visible in a dry run.
            let _ = admin.get_object("Secret", "kube-system", secret.name()).await;
        }
        admin.create_or_update(&secret).await.wrap_err("error updating or creating token")?;
    }
    let rules = [
        ("kubeadm:get-nodes", "allow Node Bootstrap tokens to get nodes"),
        (
            "kubeadm:kubelet-bootstrap",
            "allow Node Bootstrap tokens to post CSRs in order for nodes to get long term \
             certificate credentials",
        ),
        (
            "kubeadm:node-autoapprove-bootstrap",
            "allow the csrapprover controller automatically approve CSRs from a Node Bootstrap \
             Token",
        ),
        (
            "kubeadm:node-autoapprove-certificate-rotation",
            "allow certificate rotation for all node client certificates in the cluster",
        ),
        (
            "kubeadm:apiserver-kubelet-client",
            "allow the API server kubelet client certificate to access the kubelet API",
        ),
    ];
    for (name, description) in rules {
        context
            .print_line(format!("[bootstrap-token] Configured RBAC rules to {description}"))
            .await?;
        create_or_update_all(&admin, &rbac_objects(name)).await?;
    }
    let text = "[bootstrap-token] Creating the \"cluster-info\" ConfigMap in the \"kube-public\" \
                namespace";
    context.print_line(text).await?;
    let own = kubeconfig::read(context, &init.admin_kubeconfig())?;
    let shared = json!({
        "apiVersion": "v1",
        "clusters": [{ "cluster": own["clusters"][0]["cluster"], "name": "" }],
        "contexts": null,
        "current-context": "",
        "kind": "Config",
        "users": null,
    });
    let map = config_map("kube-public", "cluster-info", "kubeconfig", &yaml::write(&shared));
    admin.create_or_update(&map).await.wrap_err("error creating bootstrap ConfigMap")?;
    let rules =
        create_or_update_all(&admin, &rbac_objects("kubeadm:bootstrap-signer-clusterinfo")).await;
    rules.wrap_err("error creating clusterinfo RBAC rules")
}

/// Applies an add-on, or only prints its manifest.
async fn install_addon(init: &Init, name: &str, manifest: &str) -> Outcome {
    let context = &init.context;
    if context.flags.bool("print-manifest") {
        return Ok(context.print(manifest).await?);
    }
    let admin = admin_client(init).await?;
    for mut object in objects::parse_manifest(manifest) {
        // An object to be created must have no `resourceVersion`.
        if let Some(fields) = object["metadata"].as_object_mut() {
            fields.remove("resourceVersion");
        }
        if object.name() == "kube-proxy"
            && object["kind"] == "ConfigMap"
            && !init.config.has_custom_proxy
        {
            add_checksum(&mut object);
        }
        // An existing CoreDNS keeps its Corefile and its number of replicas.
        let kind = object["kind"].string();
        if name == "CoreDNS" && !init.is_dry_run() && ["ConfigMap", "Deployment"].contains(&&*kind)
        {
            let place =
                object_path(object["apiVersion"].text(), &kind, "kube-system", object.name());
            match admin.get(&place).await {
                Ok(_) if kind == "ConfigMap" => continue,
                Ok(existing) => object["spec"]["replicas"] = existing["spec"]["replicas"].clone(),
                Err(_) => {}
            }
        }
        admin.create_or_update(&object).await?;
    }
    Ok(context.print_line(format!("[addons] Applied essential addon: {name}")).await?)
}

pub(super) async fn install_coredns(init: &Init) -> Outcome {
    if init.is_dry_run() && !init.context.flags.bool("print-manifest") {
        // Upstream checks for an existing installation, which is only visible in a dry run.
        let client = admin_client(init).await?;
        let _ = client.get(&object_path("apps/v1", "Deployment", "kube-system", "")).await;
        let _ = client.get_object("ConfigMap", "kube-system", "coredns").await;
    }
    install_addon(init, "CoreDNS", &objects::coredns_manifest(&init.config)).await
}

pub(super) async fn install_kube_proxy(init: &Init) -> Outcome {
    install_addon(init, "kube-proxy", &objects::kube_proxy_manifest(&init.config)).await
}

/// The multi-line `kubeadm join` command (`cmd/util/join.go`). Passing a `certificate_key`, which
/// may be empty, gives the command for a control plane node.
pub(crate) fn join_command(
    context: &Context,
    kubeconfig: &str,
    token: &str,
    certificate_key: Option<&str>,
) -> Outcome<String> {
    let document = kubeconfig::read(context, kubeconfig).wrap_err("failed to load kubeconfig")?;
    let cluster = &document["clusters"][0]["cluster"];
    let authority = kubeconfig::cluster_ca(context, cluster)?;
    let server = cluster["server"].text().replace("https://", "");
    let hash = ca_cert_hash(&authority);
    let more = match certificate_key {
        None => String::new(),
        Some("") => "\\\n\t--control-plane ".into(),
        Some(key) => format!("\\\n\t--control-plane --certificate-key {key}"),
    };
    Ok(format!(
        "kubeadm join {server} --token {token} \\\n\t--discovery-token-ca-cert-hash {hash} {more}"
    ))
}

/// The CA pin for joining nodes: `sha256:` and the digest of the CA's public key.
pub(crate) fn ca_cert_hash(authority: &pki::Certificate) -> String {
    let digest = Sha256::digest(authority.public_key.to_der());
    let digits: String = digest.iter().map(|byte| format!("{byte:02x}")).collect();
    format!("sha256:{digits}")
}

pub(super) async fn show_join_command(init: &Init) -> Outcome {
    let context = &init.context;
    let admin = init.admin_kubeconfig();
    let key = if context.flags.bool("skip-certificate-key-print") {
        "<value withheld>".into()
    } else {
        init.certificate_key.borrow().clone()
    };
    for token in init.config.tokens() {
        let token =
            if context.flags.bool("skip-token-print") { "<value withheld>" } else { &token };
        let command = |key| {
            let command = join_command(context, &admin, token, key);
            command.wrap_err("failed to print join command")
        };
        let has_endpoint = !init.config.cluster["controlPlaneEndpoint"].is_null();
        let others = match (has_endpoint, context.flags.bool("upload-certs")) {
            (false, _) => String::new(),
            (true, false) => format!(
                "You can now join any number of control-plane nodes by copying certificate authorities
and service account keys on each node and then running the following as root:

  {}

",
                command(Some(&key))?
            ),
            (true, true) => format!(
                "You can now join any number of control-plane nodes running the following command on each as root:

  {}

Please note that the certificate-key gives access to cluster sensitive data, keep it secret!
As a safeguard, uploaded-certs will be deleted in two hours; If necessary, you can use
\"kubeadm init phase upload-certs --upload-certs\" to reload certs afterward.

",
                command(Some(&key))?
            ),
        };
        let text = format!(
            "
Your Kubernetes control-plane has initialized successfully!

To start using your cluster, you need to run the following as a regular user:

  mkdir -p $HOME/.kube
  sudo cp -i {admin} $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

Alternatively, if you are the root user, you can run:

  export KUBECONFIG=/etc/kubernetes/admin.conf

You should now deploy a pod network to the cluster.
Run \"kubectl apply -f [podnetwork].yaml\" with one of the options listed at:
  https://kubernetes.io/docs/concepts/cluster-administration/addons/

{others}Then you can join any number of worker nodes by running the following on each as root:

{}
",
            command(None)?
        );
        context.print(text).await?;
    }
    Ok(())
}
