//! gRPC's health service. Its request is one string and its response one number, so prost's wrapper
//! types stand in for them.

use proto::{Code, Status};

use crate::support::{S, TestCluster};

const CHECK: &str = "/grpc.health.v1.Health/Check";

#[test]
fn only_the_whole_server_has_a_status_and_it_needs_no_leader() {
    let mut lab = TestCluster::new(3);
    lab.isolate(0);
    lab.run_for(5 * S);
    assert_eq!(lab.call(0, CHECK, &String::new()), Ok(1));
    let unknown = Status::new(Code::NotFound, "unknown service");
    assert_eq!(lab.call::<i32>(0, CHECK, &"etcdserverpb.KV".to_string()), Err(unknown));
}

#[test]
fn a_watch_reports_the_status_once_and_stays_open() {
    let mut lab = TestCluster::new(1);
    for (service, status) in [("", 1), ("other", 3)] {
        let call = lab.open_stream(0, member::HEALTH_WATCH);
        lab.send_message(call, &service.to_string());
        lab.close_send(call);
        lab.run_for(S);
        assert_eq!(lab.receive_messages::<i32>(call), [status]);
        assert_eq!(lab.poll_response::<()>(call), None);
    }
}
