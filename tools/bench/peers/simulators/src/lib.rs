//! The workload and timing code shared by the MadSim and Turmoil benchmarks.

use serde::{Deserialize, Serialize};
use std::{env, ffi::c_long, time::Duration};

/// Number of nodes that call the server or pass messages around a ring.
pub const NODES: usize = 5;
/// Number of messages in flight at any time.
pub const UNDER_WAY: usize = 1000;
pub const LATENCY: (Duration, Duration) = (Duration::from_millis(1), Duration::from_millis(10));

#[derive(Serialize, Deserialize)]
pub struct Heartbeat {
    pub term: u64,
    pub leader: String,
    pub previous_index: u64,
    pub previous_term: u64,
    pub commit_index: u64,
    pub entries: Vec<String>,
}

pub fn heartbeat() -> Vec<u8> {
    let (leader, entries) = ("n0".to_string(), Vec::new());
    encode(&Heartbeat {
        term: 7,
        leader,
        previous_index: 1021,
        previous_term: 6,
        commit_index: 1020,
        entries,
    })
}

pub fn encode(message: &Heartbeat) -> Vec<u8> {
    bincode::serialize(message).unwrap()
}

pub fn decode(bytes: &[u8]) -> Heartbeat {
    bincode::deserialize(bytes).unwrap()
}

unsafe extern "C" {
    /// Returns the CPU time of the process in µs (from the C library).
    fn clock() -> c_long;
}

/// Runs the workload selected by `PROGRAM calls|messages COUNT` and prints its CPU time in ns.
pub fn measure(calls: fn(usize), messages: fn(usize)) {
    let arguments: Vec<String> = env::args().collect();
    let count = arguments[2].parse().unwrap();
    let work = if arguments[1] == "calls" { calls } else { messages };
    let start = unsafe { clock() };
    work(count);
    println!("{}", (unsafe { clock() } - start) * 1000);
}
