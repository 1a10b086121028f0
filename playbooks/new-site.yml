# Write a new site: ansible.cfg, requirements.yml, .gitignore and inventory/. Existing files are never overwritten.
#   ansible-playbook mail.ha.new_site
# It asks for those of these seven that are not given. Without a terminal, the first three are required.
#   -e domain=example.org        the part of your mail addresses after the @
#   -e machines=A,B,C            addresses of three machines, or of two load balancers and three mail servers
#   -e free=192.0.2.101/24       the first of 14 consecutive free addresses in their LAN; `none` at a hoster
#   -e user=root                 the ssh user; any other than root needs sudo
#   -e backup=none               address of one more machine, which makes the backups
#   -e encrypt=no                whether secrets are encrypted with ansible-vault
#   -e alerts=none               how you are paged: ntfy, slack or webhook; not asked if the other six are given
# Optional:
#   -e source=git+URL,COMMIT     what you installed, for requirements.yml; by default mail-ha-VERSION.tar.gz
#   -e directory=PATH            where to write; by default the current directory
# Instead of machines and free, a site of five machines may give each address:
# network, lb1, lb2, mail1, mail2, mail3, service1, service2 and seats (the first of 12).
- name: Create a site
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Write the files of the site
      mail.ha.new_site:
      register: __new_site

    - name: Show the next steps
      mail.ha.show:
        text: "{{ __new_site.next_steps }}"
