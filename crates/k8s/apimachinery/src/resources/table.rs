//! The built-in resources, a line each.

use super::{Resource, split_commas};

/// `apiVersion`, plural, kind, scope, short names, categories, subresources, verbs (`all`: those of a plain
/// resource), and the directory in etcd (`=`: the plural).
const TABLE: &str = "\
v1 bindings Binding namespaced - - - create -
v1 componentstatuses ComponentStatus cluster cs - - get,list -
v1 configmaps ConfigMap namespaced cm - - all =
v1 endpoints Endpoints namespaced ep - - all services/endpoints
v1 events Event namespaced ev - - all =
v1 limitranges LimitRange namespaced limits - - all =
v1 namespaces Namespace cluster ns - finalize,status create,delete,get,list,patch,update,watch =
v1 nodes Node cluster no - proxy,status all minions
v1 persistentvolumeclaims PersistentVolumeClaim namespaced pvc - status all =
v1 persistentvolumes PersistentVolume cluster pv - status all =
v1 pods Pod namespaced po all attach,binding,ephemeralcontainers,eviction,exec,log,portforward,proxy,resize,status all =
v1 podtemplates PodTemplate namespaced - - - all =
v1 replicationcontrollers ReplicationController namespaced rc all scale,status all controllers
v1 resourcequotas ResourceQuota namespaced quota - status all =
v1 secrets Secret namespaced - - - all =
v1 serviceaccounts ServiceAccount namespaced sa - token all =
v1 services Service namespaced svc all proxy,status all services/specs
admissionregistration.k8s.io/v1 mutatingadmissionpolicies MutatingAdmissionPolicy cluster - api-extensions - all =
admissionregistration.k8s.io/v1 mutatingadmissionpolicybindings MutatingAdmissionPolicyBinding cluster - api-extensions - all =
admissionregistration.k8s.io/v1 mutatingwebhookconfigurations MutatingWebhookConfiguration cluster - api-extensions - all =
admissionregistration.k8s.io/v1 validatingadmissionpolicies ValidatingAdmissionPolicy cluster - api-extensions status all =
admissionregistration.k8s.io/v1 validatingadmissionpolicybindings ValidatingAdmissionPolicyBinding cluster - api-extensions - all =
admissionregistration.k8s.io/v1 validatingwebhookconfigurations ValidatingWebhookConfiguration cluster - api-extensions - all =
apiextensions.k8s.io/v1 customresourcedefinitions CustomResourceDefinition cluster crd,crds api-extensions status all apiextensions.k8s.io/customresourcedefinitions
apiregistration.k8s.io/v1 apiservices APIService cluster - api-extensions status all apiregistration.k8s.io/apiservices
apps/v1 controllerrevisions ControllerRevision namespaced - - - all =
apps/v1 daemonsets DaemonSet namespaced ds all status all =
apps/v1 deployments Deployment namespaced deploy all scale,status all =
apps/v1 replicasets ReplicaSet namespaced rs all scale,status all =
apps/v1 statefulsets StatefulSet namespaced sts all scale,status all =
authentication.k8s.io/v1 selfsubjectreviews SelfSubjectReview cluster - - - create -
authentication.k8s.io/v1 tokenreviews TokenReview cluster - - - create -
authorization.k8s.io/v1 localsubjectaccessreviews LocalSubjectAccessReview namespaced - - - create -
authorization.k8s.io/v1 selfsubjectaccessreviews SelfSubjectAccessReview cluster - - - create -
authorization.k8s.io/v1 selfsubjectrulesreviews SelfSubjectRulesReview cluster - - - create -
authorization.k8s.io/v1 subjectaccessreviews SubjectAccessReview cluster - - - create -
autoscaling/v2 horizontalpodautoscalers HorizontalPodAutoscaler namespaced hpa all status all =
batch/v1 cronjobs CronJob namespaced cj all status all =
batch/v1 jobs Job namespaced - all status all =
certificates.k8s.io/v1 certificatesigningrequests CertificateSigningRequest cluster csr - approval,status all =
certificates.k8s.io/v1 clustertrustbundles ClusterTrustBundle cluster - - - all =
certificates.k8s.io/v1 podcertificaterequests PodCertificateRequest namespaced - - status all =
coordination.k8s.io/v1 leases Lease namespaced - - - all =
discovery.k8s.io/v1 endpointslices EndpointSlice namespaced - - - all =
events.k8s.io/v1 events Event namespaced ev - - all =
flowcontrol.apiserver.k8s.io/v1 flowschemas FlowSchema cluster - - status all =
flowcontrol.apiserver.k8s.io/v1 prioritylevelconfigurations PriorityLevelConfiguration cluster - - status all =
networking.k8s.io/v1 ingressclasses IngressClass cluster - - - all =
networking.k8s.io/v1 ingresses Ingress namespaced ing - status all ingress
networking.k8s.io/v1 ipaddresses IPAddress cluster ip - - all =
networking.k8s.io/v1 networkpolicies NetworkPolicy namespaced netpol - - all =
networking.k8s.io/v1 servicecidrs ServiceCIDR cluster - - status all =
node.k8s.io/v1 runtimeclasses RuntimeClass cluster - - - all =
policy/v1 poddisruptionbudgets PodDisruptionBudget namespaced pdb - status all =
rbac.authorization.k8s.io/v1 clusterrolebindings ClusterRoleBinding cluster - - - all =
rbac.authorization.k8s.io/v1 clusterroles ClusterRole cluster - - - all =
rbac.authorization.k8s.io/v1 rolebindings RoleBinding namespaced - - - all =
rbac.authorization.k8s.io/v1 roles Role namespaced - - - all =
resource.k8s.io/v1 deviceclasses DeviceClass cluster - - - all =
resource.k8s.io/v1 devicetaintrules DeviceTaintRule cluster - - status all =
resource.k8s.io/v1 resourceclaims ResourceClaim namespaced - - status all =
resource.k8s.io/v1 resourceclaimtemplates ResourceClaimTemplate namespaced - - - all =
resource.k8s.io/v1 resourceslices ResourceSlice cluster - - - all =
scheduling.k8s.io/v1 priorityclasses PriorityClass cluster pc - - all =
storage.k8s.io/v1 csidrivers CSIDriver cluster - - - all =
storage.k8s.io/v1 csinodes CSINode cluster - - status all =
storage.k8s.io/v1 csistoragecapacities CSIStorageCapacity namespaced - - - all =
storage.k8s.io/v1 storageclasses StorageClass cluster sc - - all =
storage.k8s.io/v1 volumeattachments VolumeAttachment cluster - - status all =
storage.k8s.io/v1 volumeattributesclasses VolumeAttributesClass cluster vac - - all =
storagemigration.k8s.io/v1 storageversionmigrations StorageVersionMigration cluster - - status all =";

const ALL_VERBS: &str = "create,delete,deletecollection,get,list,patch,update,watch";

pub(super) fn parse() -> Vec<Resource> {
    let row = |line: &str| {
        let mut columns = line.split(' ');
        let mut next = || columns.next().unwrap_or_default();
        let api_version = next();
        let plural = next();
        let kind = next();
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        Resource {
            plural: plural.into(),
            singular: kind.to_lowercase(),
            kind: kind.into(),
            group: group.into(),
            version: version.into(),
            namespaced: next() == "namespaced",
            short_names: split_commas(next()),
            categories: split_commas(next()),
            subresources: split_commas(next()),
            verbs: match next() {
                "all" => split_commas(ALL_VERBS),
                verbs => split_commas(verbs),
            },
            directory: match next() {
                "=" => plural.into(),
                "-" => String::new(),
                directory => directory.into(),
            },
        }
    };
    TABLE.lines().map(row).collect()
}
