- name: The page answers at the service's name, and refuses a wrong password
  hosts: outside
  gather_facts: false
  tasks:
    - name: Get the form
      ansible.builtin.uri:
        url: https://{{ mail_service_name }}:8443/
        return_content: true
        use_proxy: false
      register: __verify_page
      failed_when: "'Change password' not in __verify_page.content"

    - name: Send a wrong password
      ansible.builtin.uri:
        url: https://{{ mail_service_name }}:8443/
        method: POST
        body_format: form-urlencoded
        body: {address: dave@beta.test, old: wrong, new: long enough to pass, repeated: long enough to pass}
        status_code: 403
        use_proxy: false
