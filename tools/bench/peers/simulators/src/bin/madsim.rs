use madsim::net::{Endpoint, rpc::Request};
use madsim::runtime::Runtime;
use serde::{Deserialize, Serialize};
use simulators::{LATENCY, NODES, UNDER_WAY, decode, encode, heartbeat, measure};
use std::{cell::Cell, net::SocketAddr};

#[derive(Serialize, Deserialize)]
struct Add {
    n: u64,
}

impl Request for Add {
    type Response = u64;
    const ID: u64 = 1;
}

fn main() {
    measure(calls, messages);
}

fn runtime() -> Runtime {
    let mut config = madsim::Config::default();
    config.net.send_latency = LATENCY.0..LATENCY.1;
    Runtime::with_seed_and_config(1, config)
}

fn address(node: usize) -> SocketAddr {
    SocketAddr::from(([10, 0, 0, 1 + node as u8], 1))
}

fn calls(count: usize) {
    let runtime = runtime();
    let server = runtime.create_node().ip(address(NODES).ip()).build();
    let ready = server.spawn(async {
        let endpoint = Endpoint::bind(address(NODES)).await.unwrap();
        endpoint.add_rpc_handler(|Add { n }| async move { n + 1 });
    });
    runtime.block_on(ready).unwrap();
    let clients: Vec<_> = (0..NODES)
        .map(|node| {
            let client = runtime.create_node().ip(address(node).ip()).build();
            client.spawn(async move {
                let endpoint = Endpoint::bind(address(node)).await.unwrap();
                for n in 0..(count / NODES) as u64 {
                    assert_eq!(endpoint.call(address(NODES), Add { n }).await.unwrap(), n + 1);
                }
            })
        })
        .collect();
    for client in clients {
        runtime.block_on(client).unwrap();
    }
}

fn messages(count: usize) {
    thread_local!(static LEFT: Cell<usize> = const { Cell::new(0) });
    LEFT.set(count);
    let runtime = runtime();
    let bound: Vec<_> = (0..NODES)
        .map(|node| {
            let member = runtime.create_node().ip(address(node).ip()).build();
            let endpoint =
                member.spawn(async move { Endpoint::bind(address(node)).await.unwrap() });
            (member, runtime.block_on(endpoint).unwrap())
        })
        .collect();
    let members: Vec<_> = (bound.into_iter().enumerate())
        .map(|(node, (member, endpoint))| {
            let next = address((node + 1) % NODES);
            member.spawn(async move {
                for _ in 0..UNDER_WAY / NODES {
                    endpoint.send_to(next, 1, &heartbeat()).await.unwrap();
                }
                let mut buffer = [0; 256];
                while LEFT.get() > 0 {
                    let (length, _) = endpoint.recv_from(1, &mut buffer).await.unwrap();
                    let message = decode(&buffer[..length]);
                    LEFT.set(LEFT.get().saturating_sub(1));
                    endpoint.send_to(next, 1, &encode(&message)).await.unwrap();
                }
            })
        })
        .collect();
    for member in members {
        runtime.block_on(member).unwrap();
    }
}
