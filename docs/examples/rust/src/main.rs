//! Writes a key, reads it, and receives the write from a watch.

use etcd_client::{Client, Error, WatchOptions};

#[tokio::main]
async fn main() -> Result<(), Error> {
    let mut client = Client::connect(["127.0.0.1:2379"], None).await?;

    client.put("/greeting", "hello from Rust", None).await?;
    let got = client.get("/greeting", None).await?;
    let pair = &got.kvs()[0];
    println!("get: {}", pair.value_str()?);

    let options = WatchOptions::new().with_start_revision(pair.mod_revision());
    let mut stream = client.watch("/greeting", Some(options)).await?;
    // The first response only confirms that the watch was created.
    while let Some(response) = stream.message().await? {
        if let Some(pair) = response.events().first().and_then(|event| event.kv()) {
            println!("watch: {}", pair.value_str()?);
            break;
        }
    }
    Ok(())
}
