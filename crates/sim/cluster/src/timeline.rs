//! Answers the queries of crate `timeline`. They only read, so they never change a run.

use timeline::Query;

use crate::World;

impl World {
    /// The encoded answer to an encoded [`Query`]. Empty if the query is malformed or is not
    /// for the world.
    pub fn ask_timeline(&self, question: &[u8]) -> Vec<u8> {
        match primitives::decode(question) {
            Ok(Query::Overview(query)) => self.query_overview(query),
            Ok(Query::Metrics(range)) => primitives::encode(&self.metrics.query_range(range)),
            Ok(Query::Sequence(query)) => primitives::encode(&self.sequence(&query)),
            Ok(Query::Facts { since_us }) => self.encode_facts(since_us, self.now()),
            Ok(Query::Membership) => self.encode_membership_report(),
            Ok(Query::History(_) | Query::Requests(_)) | Err(_) => Vec::new(),
        }
    }
}
