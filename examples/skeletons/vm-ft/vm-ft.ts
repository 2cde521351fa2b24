/** Your host for VMware FT. README.md describes the task. */
import { type Devices, Guest, type MakeFtHost, type Packet } from 'faultlab/systems/vm-ft';

export const makeFtHost: MakeFtHost = (env, _config) => {
  // Your code here: on the primary, log the result of each nondeterministic operation, and delay
  // each output until the backup has acknowledged the log. On the backup, replay the log.
  const devices: Devices = {
    clock: () => 0,
    random: () => 0,
    read: (_block) => undefined,
    write(_block, _content) {},
    send(_client, _reply) {},
  };
  const guest = new Guest(devices);

  env.receive({
    packet(_packet: Packet) {
      // Your code here: on the primary, queue an interrupt for the guest.
    },
  });

  const runSlice = (): void => {
    // Your code here: deliver interrupts, run the guest, and watch for a silent peer.
    guest.step();
    env.setTimer(2, runSlice);
  };
  runSlice();

  // Your code here: return the host's real status.
  return { status: () => ({ role: 'spare', generation: 0, isPaired: false }) };
};
