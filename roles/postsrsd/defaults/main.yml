postsrsd_packages: [postsrsd, nftables]
postsrsd_generation: 1
