/** Processor time of the calling thread. It limits parsing, because load on the machine must not truncate texts. */
export function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}
