import Glibc

// cluster COUNT PORT: runs COUNT gossip nodes on 127.0.1.1 and the addresses after it, until it is terminated.

guard CommandLine.arguments.count == 3, let count = Int(CommandLine.arguments[1]), (1...250).contains(count),
  let port = UInt16(CommandLine.arguments[2])
else {
  print("usage: cluster COUNT PORT, with 1 to 250 nodes")
  exit(64)
}
do {
  var cluster = try LoopbackCluster(count: count, port: port)
  cluster.run()
} catch {
  print("cannot start the cluster: \(error)")
  exit(75)
}
