// Makes an open console believe in 100 nodes, two of them down, with hints, repairs, moves and an import under way.
const names = Array.from({ length: 100 }, (_, i) => `node-${i + 1}`);
const partitions = 4096;
const owners = Array.from({ length: partitions }, (_, p) => [0, 1, 2].map((copy) => ((p + copy) * 37) % 100));
const realFetch = window.fetch;

window.fetch = async (url, options) => {
  if (String(url).endsWith("api/ring")) {
    return Response.json({ nodes: names, owners, moving: Array.from({ length: 40 }, (_, i) => 100 * i) });
  }
  const response = await realFetch(url, options);
  if (!String(url).endsWith("api/cluster")) {
    return response;
  }
  const cluster = await response.json();
  const real = cluster.nodes.find((node) => node.name === cluster.self);
  cluster.nodes = names.map((name, i) => {
    const reachable = i !== 16 && i !== 70;
    return {
      ...real,
      name,
      reachable,
      rack: `zone-${i % 3}`,
      partitions: owners.filter((list) => list.includes(i)).length,
      keys: 4_000_000 + 7919 * i,
      bytes: 3e10 + 1e8 * i,
      requestsPerSecond: 20_000 + ((i * 7919) % 15_000),
      status: reachable ? { ...real.status, partitionsNotCurrent: i === 40 ? 30 : 0 } : null,
    };
  });
  cluster.nodes[0].status.importStatus = {
    state: "copying",
    source: "redis://old:6379",
    written: "600000",
    percent: "60",
    bytes: "90000000",
    "seconds-left": "200",
  };
  cluster.health = {
    level: "warning",
    summary: "Nodes node-17 and node-71 are down, but the others serve all requests.",
    findings: [],
  };
  cluster.hints = [
    { target: "node-17", pending: 52_000, peak: 52_000, paused: false },
    { target: "node-41", pending: 9000, peak: 30_000, paused: false },
  ];
  cluster.moves = { moved: 80, left: 40, millis: 600_000, waitingFor: [] };
  return Response.json(cluster);
};
