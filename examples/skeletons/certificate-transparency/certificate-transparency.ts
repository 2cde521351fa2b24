/** Your browser and monitor. README.md describes the task. */
import type {
  CtLog,
  MakeCtBrowser,
  MakeCtMonitor,
} from 'faultlab/systems/certificate-transparency';

export const makeCtBrowser: MakeCtBrowser = (env, config) => {
  const log = env.peer<CtLog>(config.log);
  env.spawn('audit', async () => {
    for (;;) {
      await env.sleep(config.gossipMs);
      await log.call('getHead', {});
      // Your code here: verify the log's signed tree head, check that the log includes each
      // certificate whose signed timestamp (SCT) is overdue, and gossip with a peer.
    }
  });
  return {
    accept(_certificate, _sct) {
      // Your code here: verify the signed certificate timestamp (SCT), and save it for auditing.
      return false;
    },
  };
};

export const makeCtMonitor: MakeCtMonitor = (_env, _config) => {
  // Your code here: audit like a browser, and also fetch and check all entries.
};
