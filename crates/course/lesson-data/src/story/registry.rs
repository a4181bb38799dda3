//! The story of what Kubernetes keeps in etcd.

use super::{LINKS, Run, Scene, Story, Subject};
use primitives::texts;

static DEPLOYMENT: Run = Run {
    subject: Subject::Squares,
    members: 0,
    profile: "",
    lines: &[
        (26_100, "kubectl create deployment web --image=nginx --replicas=2"),
        (32_100, "kubectl scale deployment web --replicas=3"),
        (37_000, "pod=$(kubectl get pods -o name | head -1)"),
        (38_100, "kubectl delete $pod"),
        (44_100, "kubectl delete deployment web"),
    ],
};

pub(super) static STORY: Story = Story {
    title: texts("What Kubernetes keeps in etcd"),
    scenes: &SCENES,
    lesson: Some("k3"),
    ending: texts([
        ("/registry", "The prefix of all keys. The resource, the namespace and the name follow."),
        ("Controller", "It watches objects, and writes until the actual state is the desired one."),
        ("API server", "The only component that talks to etcd. All others go through it."),
    ]),
};

static SCENES: [Scene; LINKS[2].1] = [
    Scene {
        run: &DEPLOYMENT,
        start_ms: 20_000,
        end_ms: 25_000,
        speed_ppm: 1_000_000,
        texts: texts([
            "This is all that a new Kubernetes cluster keeps in etcd, with one square for each key. What is written while it has nothing to do?",
            "Only leases are written, which are the heartbeats of the nodes and the control plane. So etcd is never idle.",
        ]),
        running_text: texts("A key lights up when it is written."),
        options: &texts(["Nothing", "A few keys, again and again", "Every key"]),
        correct_option: 1,
        rebuttals: &texts([
            "Even idle nodes have to report that they are alive.",
            "An object is written only when it changes.",
        ]),
    },
    Scene {
        run: &DEPLOYMENT,
        start_ms: 26_000,
        end_ms: 29_000,
        speed_ppm: 500_000,
        texts: texts([
            "You ask for two web servers, by creating one Deployment. How many new keys does etcd hold once both run?",
            "Your command wrote one key, and controllers added a ReplicaSet and two Pods. All other new keys are Events, which report each step.",
        ]),
        running_text: texts("Watch the workloads, and the Events."),
        options: &texts(["One", "Three", "More than ten"]),
        correct_option: 2,
        rebuttals: &texts([
            "Each object that a controller creates gets its own key.",
            "The ReplicaSet and every Event are keys too.",
        ]),
    },
    Scene {
        run: &DEPLOYMENT,
        start_ms: 32_000,
        end_ms: 35_000,
        speed_ppm: 500_000,
        texts: texts([
            "The Deployment holds the desired state. Now you change one number in it, from two web servers to three.",
            "The controllers saw that a Pod was missing, and created it. The lines lead from each owner to the objects that it owns.",
        ]),
        running_text: texts("Watch the workloads, and the Events."),
        options: &[],
        correct_option: 0,
        rebuttals: &[],
    },
    Scene {
        run: &DEPLOYMENT,
        start_ms: 38_000,
        end_ms: 42_000,
        speed_ppm: 600_000,
        texts: texts([
            "You delete one of the three Pods. How many are there a moment later?",
            "Its key is gone, but the ReplicaSet still asks for three. So its controller has created a new Pod, under a new key.",
        ]),
        running_text: texts("Watch the row of the Pods."),
        options: &texts(["Two", "Three"]),
        correct_option: 1,
        rebuttals: &texts(["Deleting a Pod does not change the desired number of replicas."]),
    },
    Scene {
        run: &DEPLOYMENT,
        start_ms: 44_000,
        end_ms: 48_000,
        speed_ppm: 600_000,
        texts: texts([
            "Finally you delete the Deployment. Which of the new keys stay in etcd?",
            "The ReplicaSet and the Pods were deleted with their owner. The Events stay for an hour, and then etcd deletes them.",
        ]),
        running_text: texts("Watch the workloads, and the Events."),
        options: &texts(["None", "The Pods", "The Events"]),
        correct_option: 2,
        rebuttals: &texts([
            "Events have no owner, so they are not deleted with one.",
            "The Pods belong to the ReplicaSet, which belongs to the Deployment.",
        ]),
    },
];
