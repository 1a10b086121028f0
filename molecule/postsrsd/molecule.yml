scenario:
  name: postsrsd
