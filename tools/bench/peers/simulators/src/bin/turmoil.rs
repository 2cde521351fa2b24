use simulators::{LATENCY, NODES, UNDER_WAY, decode, encode, heartbeat, measure};
use std::{cell::Cell, net::Ipv4Addr, rc::Rc, time::Duration};
use turmoil::{Builder, Sim, net::UdpSocket};

const PORT: u16 = 1;

fn main() {
    measure(calls, messages);
}

fn simulation<'a>() -> Sim<'a> {
    Builder::new()
        .rng_seed(1)
        .simulation_duration(Duration::from_secs(1_000_000))
        .min_message_latency(LATENCY.0)
        .max_message_latency(LATENCY.1)
        .udp_capacity(UNDER_WAY)
        .build()
}

async fn bind() -> UdpSocket {
    UdpSocket::bind((Ipv4Addr::UNSPECIFIED, PORT)).await.unwrap()
}

fn calls(count: usize) {
    let mut simulation = simulation();
    simulation.host("server", || async {
        let socket = bind().await;
        let mut buffer = [0; 8];
        loop {
            let (_, client) = socket.recv_from(&mut buffer).await?;
            socket.send_to(&(u64::from_le_bytes(buffer) + 1).to_le_bytes(), client).await?;
        }
    });
    for node in 0..NODES {
        simulation.client(format!("n{node}"), async move {
            let socket = bind().await;
            let mut buffer = [0; 8];
            for n in 0..(count / NODES) as u64 {
                socket.send_to(&n.to_le_bytes(), ("server", PORT)).await?;
                socket.recv_from(&mut buffer).await?;
                assert_eq!(u64::from_le_bytes(buffer), n + 1);
            }
            Ok(())
        });
    }
    simulation.run().unwrap();
}

fn messages(count: usize) {
    let mut simulation = simulation();
    let left = Rc::new(Cell::new(count));
    for node in 0..NODES {
        let left = left.clone();
        simulation.client(format!("n{node}"), async move {
            let socket = bind().await;
            let next = (format!("n{}", (node + 1) % NODES), PORT);
            for _ in 0..UNDER_WAY / NODES {
                socket.send_to(&heartbeat(), next.clone()).await?;
            }
            let mut buffer = [0; 256];
            while left.get() > 0 {
                let (length, _) = socket.recv_from(&mut buffer).await?;
                let message = decode(&buffer[..length]);
                left.set(left.get().saturating_sub(1));
                socket.send_to(&encode(&message), next.clone()).await?;
            }
            Ok(())
        });
    }
    simulation.run().unwrap();
}
