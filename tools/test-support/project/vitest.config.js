const project = (name, pool, include) => ({
  test: { name, pool, include, setupFiles: ['setup.js'], testTimeout: 600_000 },
});

export default {
  test: {
    coverage: { reporter: 'lcovonly' },
    projects: [
      project('imported', 'threads', ['{imported,prices}.test.js']),
      project('loaded', 'forks', ['{loaded,mocked}.test.js']),
    ],
  },
};
